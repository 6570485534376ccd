import { Buffer } from 'node:buffer';
import { type Random, randomUuid } from '@lictor/base';
import { schema } from '@lictor/protocol/internal';
import type { LictorClient } from '@lictor/sdk';
import { type Cluster, CONSISTENT } from './cluster.ts';

// A sync keeps its state in the KV stores of the two clusters, so it can be started again on any machine.

/** Keys below this prefix belong to the sync, and are never copied. */
export const RECORD_PREFIX = 'lictor/migrate/';
/** The two keys differ, because a later snapshot of Consul brings Consul's key to Lictor. */
const MIGRATION_KEYS = { Consul: `${RECORD_PREFIX}source`, Lictor: `${RECORD_PREFIX}target` } as const;
const COPIED_PREFIX = `${RECORD_PREFIX}copied/`;
const OPERATIONS_PER_TXN = 64;

const migrationSchema = schema.object({ id: schema.string(), snapshotIndex: schema.integer(0) });
/** Both clusters store the same value, which tells them from an empty or a foreign cluster at the same address. */
export type Migration = Readonly<schema.Infer<typeof migrationSchema>>;

export async function readMigration({ name, client }: Cluster, signal?: AbortSignal): Promise<Migration | undefined> {
  const { value } = await client.kv.get(MIGRATION_KEYS[name], { ...CONSISTENT, ...(signal && { signal }) });
  return value && schema.decode(migrationSchema, JSON.parse(Buffer.from(value.Value).toString()));
}

/** Lictor's key comes last, because it says that the move has begun. */
export async function writeMigration(consul: Cluster, lictor: Cluster, snapshotIndex: number, random: Random): Promise<Migration> {
  const move = { id: randomUuid(random), snapshotIndex };
  for (const { name, client } of [consul, lictor]) await client.kv.put(MIGRATION_KEYS[name], JSON.stringify(move));
  return move;
}

export async function requireMigration(cluster: Cluster, move: Migration, signal?: AbortSignal): Promise<void> {
  if ((await readMigration(cluster, signal))?.id === move.id) return;
  throw new Error(
    `${cluster.name} lacks the key ${MIGRATION_KEYS[cluster.name]} of this move: it is another cluster, or was restored, or the move is finished`,
  );
}

export async function removeRecord({ client }: Cluster): Promise<void> {
  await client.kv.delete(RECORD_PREFIX, { recurse: true });
}

/** Reads the versions of a resource's rows that were copied since the snapshot. */
export async function readVersions(lictor: LictorClient, resource: string): Promise<[id: string, version: string][]> {
  const prefix = `${COPIED_PREFIX}${resource}/`;
  const { value } = await lictor.kv.list(prefix, CONSISTENT);
  return value.map(({ Key, Value }) => [Key.slice(prefix.length), Buffer.from(Value).toString()]);
}

/** Stores the versions of a resource's rows. A row without a version is forgotten. */
export async function writeVersions(
  lictor: LictorClient,
  resource: string,
  versions: readonly (readonly [id: string, version: string | undefined])[],
): Promise<void> {
  for (let start = 0; start < versions.length; start += OPERATIONS_PER_TXN) {
    const operations = versions.slice(start, start + OPERATIONS_PER_TXN).map(([id, Value]) => {
      const Key = `${COPIED_PREFIX}${resource}/${id}`;
      return { KV: Value === undefined ? ({ Verb: 'delete', Key } as const) : ({ Verb: 'set', Key, Value } as const) };
    });
    // The first operation fails when the record is gone.
    const { committed, Errors } = await lictor.txn.apply([{ KV: { Verb: 'get', Key: MIGRATION_KEYS.Lictor } }, ...operations]);
    if (!committed) throw new Error(`the record of the move cannot be written: ${Errors?.[0]?.What}`);
  }
}
