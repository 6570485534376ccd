import { requireAccess } from '@lictor/mesh/internal';
import type { KvEntry } from '@lictor/protocol/internal';
import { KV_APPLY } from '../../fsm/commands/kv.ts';
import { keyFilter } from '../../queries/acl.ts';
import { kvTable } from '../../state/tables/kv.ts';
import type { StateReader } from '../../state/types.ts';
import type { ReadContext, ReadEndpoints, WriteEndpoints } from '../types.ts';
import { withNormalisedSession } from './shared/normalise.ts';
import { applyFailure } from './shared/wrappers.ts';

/** @param hasListPolicy whether listing needs `list` on the prefix (`acl.enable_key_list_policy`) */
export function createKvReads(hasListPolicy: boolean) {
  function list(reader: StateReader, prefix: string, context: ReadContext): readonly KvEntry[] {
    if (hasListPolicy) requireAccess(context.authorizer, 'key', prefix, 'list');
    return [...reader.scan(kvTable, prefix, keyFilter(context, prefix))];
  }
  return {
    'KVS.Get': (reader, { key }) => reader.get(kvTable, key) ?? null,
    'KVS.List': (reader, { prefix }, context) => list(reader, prefix, context),
    'KVS.ListKeys': (reader, { prefix, separator }, context) => {
      const entries = list(reader, prefix, context);
      return separator === '' ? entries.map((entry) => entry.Key) : cutKeys(entries, prefix.length, separator);
    },
  } satisfies ReadEndpoints;
}

export const kvWrites = {
  // This is the most frequent write, so it does the work of `measure` itself and saves three promises.
  'KVS.Apply': async (request, context) => {
    const startMs = context.clock.monotonic();
    try {
      const { index, result } = await context.propose<boolean>(KV_APPLY, { ...request, entry: withNormalisedSession(request.entry) });
      return { index, value: result };
    } catch (thrown) {
      return applyFailure('raft apply failed')(thrown);
    } finally {
      context.metrics.addSample('kvs.apply', context.clock.monotonic() - startMs);
    }
  },
} satisfies WriteEndpoints;

/** Cuts keys after the first separator that follows the prefix and removes duplicates. The keys are sorted, so duplicates are adjacent. */
function cutKeys(entries: readonly KvEntry[], prefixLength: number, separator: string): string[] {
  const keys: string[] = [];
  for (const { Key } of entries) {
    const at = Key.indexOf(separator, prefixLength);
    const key = at < 0 ? Key : Key.slice(0, at + separator.length);
    if (keys.at(-1) !== key) keys.push(key);
  }
  return keys;
}
