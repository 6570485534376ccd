import { Buffer } from 'node:buffer';
import { type Random, randomUuid } from '@lictor/base';
import { schema } from '@lictor/protocol/internal';
import type { LictorClient } from '@lictor/sdk';
import { inBatches } from './attempt.ts';
import { CONSISTENT, type Side } from './side.ts';

// A sync keeps its state in the KV stores of the two clusters, so it can be started again on any machine.

/** Keys below this prefix belong to the sync, and are never copied. */
export const RECORD_PREFIX = 'lictor/migrate/';
/** The two keys differ, because a later snapshot of Consul brings Consul's key to Lictor. */
const MOVE_KEYS = { Consul: `${RECORD_PREFIX}source`, Lictor: `${RECORD_PREFIX}target` } as const;
const COPIED_PREFIX = `${RECORD_PREFIX}copied/`;
const OPERATIONS_PER_TXN = 64;

const moveSchema = schema.object({ id: schema.string(), snapshotIndex: schema.integer(0) });
/** Both clusters store the same value, which tells them from an empty or a foreign cluster at the same address. */
export type Move = Readonly<schema.Infer<typeof moveSchema>>;

export async function readMove({ name, client }: Side, signal?: AbortSignal): Promise<Move | undefined> {
  const { value } = await client.kv.get(MOVE_KEYS[name], { ...CONSISTENT, ...(signal && { signal }) });
  return value && schema.decode(moveSchema, JSON.parse(Buffer.from(value.Value).toString()));
}

/** Lictor's key comes last, because it says that the move has begun. */
export async function writeMove(consul: Side, lictor: Side, snapshotIndex: number, random: Random): Promise<Move> {
  const move = { id: randomUuid(random), snapshotIndex };
  for (const { name, client } of [consul, lictor]) await client.kv.put(MOVE_KEYS[name], JSON.stringify(move));
  return move;
}

export async function requireMove(side: Side, move: Move, signal?: AbortSignal): Promise<void> {
  if ((await readMove(side, signal))?.id === move.id) return;
  throw new Error(
    `${side.name} lacks the key ${MOVE_KEYS[side.name]} of this move: it is another cluster, or was restored, or the move is finished`,
  );
}

export async function removeRecord({ client }: Side): Promise<void> {
  await client.kv.delete(RECORD_PREFIX, { recurse: true });
}

/** Reads the versions of a subject's rows that were copied since the snapshot. */
export async function readVersions(lictor: LictorClient, subject: string): Promise<[id: string, version: string][]> {
  const prefix = `${COPIED_PREFIX}${subject}/`;
  const { value } = await lictor.kv.list(prefix, CONSISTENT);
  return value.map(({ Key, Value }) => [Key.slice(prefix.length), Buffer.from(Value).toString()]);
}

/** Stores the versions of a subject's rows. A row without a version is forgotten. */
export async function writeVersions(
  lictor: LictorClient,
  subject: string,
  versions: readonly (readonly [id: string, version: string | undefined])[],
): Promise<void> {
  for (const batch of inBatches(versions, OPERATIONS_PER_TXN)) {
    const operations = batch.map(([id, Value]) => {
      const Key = `${COPIED_PREFIX}${subject}/${id}`;
      return { KV: Value === undefined ? ({ Verb: 'delete', Key } as const) : ({ Verb: 'set', Key, Value } as const) };
    });
    // The first operation fails when the record is gone.
    const { committed, Errors } = await lictor.txn.apply([{ KV: { Verb: 'get', Key: MOVE_KEYS.Lictor } }, ...operations]);
    if (!committed) throw new Error(`the record of the move cannot be written: ${Errors?.[0]?.What}`);
  }
}
