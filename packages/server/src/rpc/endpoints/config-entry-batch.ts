import { type ConfigEntry, type ConfigEntryChange, LictorError } from '@lictor/protocol/internal';
import { applyBatch, CONFIG_ENTRY_BATCH } from '../../fsm/commands/config-entry-batch.ts';
import { isSameEntry, readConfigEntry } from '../../fsm/config-entries/write.ts';
import { hasFeature } from '../../fsm/features.ts';
import { requireFeaturesOf } from '../../queries/entry-features.ts';
import type { StateStore } from '../../state/store.ts';
import { configEntryName } from '../../state/tables/config-entries.ts';
import type { WriteContext, WriteEndpoints } from '../types.ts';
import { authorizeEntryRead, parseAuthorizedEntry, refuseBrokenChains } from './config-entry.ts';

const MAX_ENTRIES = 1000;

export function createConfigEntryBatchWrites(store: StateStore) {
  return {
    'ConfigEntry.ApplyBatch': async ({ entries, isPlan }, context) => {
      const reader = context.reader();
      if (!hasFeature(reader, 'config-entry-batches'))
        throw new LictorError('rejected', 'Batches can be written once all servers run a version that has them');
      const value: ConfigEntryChange[] = parseBatch(entries, context).map((After) => {
        requireFeaturesOf(After, reader);
        const Before = readConfigEntry(reader, After.Kind, After.Name) ?? null;
        if (Before === null) return { Action: 'create', Before, After };
        authorizeEntryRead(context.authorizer, Before);
        return { Action: isSameEntry(Before, After) ? 'none' : 'update', Before, After };
      });
      const writes = value
        .filter(({ Action }) => Action !== 'none')
        .map(({ Before, After }) => ({ entry: After, cas: Before?.ModifyIndex ?? 0 }));
      refuseBrokenChains(
        writes.map(({ entry }) => ({ kind: entry.Kind, name: entry.Name, next: entry })),
        context,
      );
      if (!isPlan && writes.length > 0) return { index: (await context.propose(CONFIG_ENTRY_BATCH, { writes })).index, value };
      const failure = store.rehearse((txn) => applyBatch(txn, { writes }));
      if (failure !== undefined) throw new LictorError(failure.code, failure.message);
      return { index: reader.appliedIndex, value };
    },
  } satisfies WriteEndpoints;
}

/** @throws LictorError when an entry is invalid or repeated, or the caller may not write it */
export function parseBatch(inputs: readonly Readonly<Record<string, unknown>>[], { authorizer }: WriteContext): readonly ConfigEntry[] {
  if (inputs.length > MAX_ENTRIES)
    throw new LictorError('too-large', `A batch has at most ${MAX_ENTRIES} entries, and this one has ${inputs.length}`);
  const entries = new Map<string, ConfigEntry>();
  for (const [position, input] of inputs.entries()) {
    try {
      const entry = parseAuthorizedEntry(input, authorizer);
      const key = configEntryName(entry.Kind, entry.Name);
      if (entries.has(key)) throw new LictorError('invalid-argument', `${entry.Kind}/${entry.Name} is in the batch twice`);
      entries.set(key, entry);
    } catch (thrown) {
      const { code, message } = LictorError.from(thrown);
      throw code === 'permission-denied' ? thrown : new LictorError(code, `entry ${position + 1}: ${message}`, { cause: thrown });
    }
  }
  return [...entries.values()];
}
