import type { KvEntry } from '@lictor/protocol/internal';
import type { LictorClient } from '@lictor/sdk';
import { attemptEach, DeferredChange } from '../attempt.ts';
import type { Row } from '../changes.ts';
import { RECORD_PREFIX } from '../record.ts';
import type { ReplicatedResource } from '../replicator.ts';
import { CONSISTENT, type Cluster } from '../cluster.ts';
import type { Listing } from '../task.ts';

export interface KvRow extends Row {
  readonly entry: KvEntry;
}

export function kvListing(cluster: Cluster): Listing<KvRow> {
  return {
    cluster,
    read: async (options) => {
      const { value, meta } = await cluster.client.kv.list('', options);
      const entries = value.filter(({ Key }) => !Key.startsWith(RECORD_PREFIX));
      return { meta, value: entries.map((entry) => ({ id: entry.Key, version: versionOf(entry), entry })) };
    },
  };
}

/**
 * A version that is a text never counts as restored. So a locked key is copied even if it is older than the snapshot, because the
 * snapshot's copy of its session ends in Lictor, and may delete it there.
 */
function versionOf({ Session, ModifyIndex }: KvEntry): Row['version'] {
  return Session === '' ? ModifyIndex : String(ModifyIndex);
}

/** Keys with their values and flags. A lock is not copied, because its session lives in one cluster. */
export function kvResource(lictor: Cluster): ReplicatedResource<KvRow> {
  return {
    name: 'kv',
    listOwn: async () => (await kvListing(lictor).read(CONSISTENT)).value.map(({ id, entry }) => ({ id, createIndex: entry.CreateIndex })),
    apply: async ({ writes, removals }) => [
      ...(await attemptEach(writes, ({ id, entry }) => change(lictor.client, id, entry))),
      ...(await attemptEach(removals, ({ id }) => change(lictor.client, id, undefined))),
    ],
  };
}

/**
 * Leaves a key alone while a program holds its lock in Lictor. A session that both clusters have came with the snapshot. Nothing renews it
 * in Lictor, so its lock is released, and the key outlives it.
 */
async function change({ kv }: LictorClient, key: string, wanted: KvEntry | undefined): Promise<void> {
  if (key.startsWith('/')) throw new DeferredChange('the key begins with a slash');
  const { value: own } = await kv.get(key);
  if (own !== undefined && own.Session !== '' && own.Session !== wanted?.Session)
    throw new DeferredChange('a session in Lictor holds its lock');
  const cas = own?.ModifyIndex ?? 0;
  const condition = own?.Session ? { release: own.Session } : { cas };
  const isDone =
    wanted === undefined
      ? cas === 0 || (await kv.delete(key, { cas }))
      : await kv.put(key, wanted.Value, { flags: wanted.Flags, ...condition });
  if (!isDone) throw new DeferredChange('it was changed in Lictor at the same moment');
}
