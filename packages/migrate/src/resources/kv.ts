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
      return { meta, value: entries.map((entry) => ({ id: entry.Key, version: entry.ModifyIndex, entry })) };
    },
  };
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

/** Leaves a key alone while a program holds its lock in Lictor. A session that both clusters have came with the snapshot. */
async function change({ kv }: LictorClient, key: string, wanted: KvEntry | undefined): Promise<void> {
  if (key.startsWith('/')) throw new DeferredChange('the key begins with a slash');
  const { value: own } = await kv.get(key);
  if (own !== undefined && own.Session !== '' && own.Session !== wanted?.Session)
    throw new DeferredChange('a session in Lictor holds its lock');
  const cas = own?.ModifyIndex ?? 0;
  const isDone =
    wanted === undefined ? cas === 0 || (await kv.delete(key, { cas })) : await kv.put(key, wanted.Value, { flags: wanted.Flags, cas });
  if (!isDone) throw new DeferredChange('it was changed in Lictor at the same moment');
}
