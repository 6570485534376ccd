import { type Clock, sleep } from '@lictor/base';
import { rejected } from '@lictor/protocol/internal';
import type { StateReader } from '../state/types.ts';

/** A reply of the primary and a log entry of a secondary each hold one batch, which ends with the row that reaches one of these limits. */
export const BATCH_ROWS = 128;
const BATCH_BYTES = 256 * 1024;
/** Consul's rate of 100 log entries per second. */
const BATCH_INTERVAL_MS = 10;

/** Returns the rows for as many of the keys as fit into one batch, with null for rows that have been deleted. */
export function readBatch<Key, Row extends object>(keys: readonly Key[], read: (key: Key) => Row | undefined): (Row | null)[] {
  const rows: (Row | null)[] = [];
  let bytes = 0;
  for (const key of keys.slice(0, BATCH_ROWS)) {
    const row = read(key) ?? null;
    rows.push(row);
    bytes += sizeOf(row);
    if (bytes >= BATCH_BYTES) break;
  }
  return rows;
}

/** Fetches the rows of all keys from an endpoint that answers with `readBatch`, and yields those that still exist. */
export async function* fetchRows<Key, Row>(
  keys: readonly Key[],
  read: (keys: readonly Key[]) => Promise<readonly (Row | null)[]>,
): AsyncGenerator<readonly [Key, Row]> {
  const rest = [...keys];
  while (rest.length > 0) {
    const rows = await read(rest.slice(0, BATCH_ROWS));
    if (rows.length === 0) throw new Error('the primary datacenter answered without rows');
    for (const [position, key] of rest.splice(0, rows.length).entries()) {
      const row = rows[position];
      if (row) yield [key, row];
    }
  }
}

export async function* inBatches<Change extends object>(
  ...sources: (Iterable<Change> | AsyncIterable<Change>)[]
): AsyncGenerator<Change[]> {
  const batch: Change[] = [];
  let bytes = 0;
  for (const source of sources) {
    for await (const change of source) {
      batch.push(change);
      bytes += sizeOf(change);
      if (batch.length < BATCH_ROWS && bytes < BATCH_BYTES) continue;
      yield batch.splice(0);
      bytes = 0;
    }
  }
  if (batch.length > 0) yield batch;
}

/** Returns a function that waits until the next batch may be proposed, and rejects once the signal has aborted. */
export function createBatchPacer(clock: Clock, signal: AbortSignal): () => Promise<void> {
  let nextBatchMs = -Infinity;
  return async () => {
    const delayMs = nextBatchMs - clock.monotonic();
    if (delayMs > 0) await sleep(clock, delayMs, signal);
    signal.throwIfAborted();
    nextBatchMs = clock.monotonic() + BATCH_INTERVAL_MS;
  };
}

/** Refuses a secondary's query that would wait for an index which a rebuilt primary may not reach for a long time. @throws LictorError */
export function requireReachedIndex(reader: StateReader, knownIndex: number): void {
  if (knownIndex > reader.appliedIndex) throw rejected('the index of the primary datacenter went backwards');
}

function sizeOf(value: object | null): number {
  return Buffer.byteLength(JSON.stringify(value));
}
