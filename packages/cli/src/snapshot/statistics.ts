import { Buffer } from 'node:buffer';
import { readMsgpackText, recordNameOf, skipMsgpack } from '@lictor/server/internal';

export interface TypeStatistics {
  readonly Name: string;
  /** The size in bytes. */
  readonly Sum: number;
  readonly Count: number;
}

export interface SnapshotStatistics {
  /** The statistics by type, with the largest first. */
  readonly types: readonly TypeStatistics[];
  /** The statistics by key prefix, with the largest first; empty without a breakdown. */
  readonly keys: readonly TypeStatistics[];
  readonly totalBytes: number;
  readonly totalKeyBytes: number;
}

/** The grouping of KV entries. */
export interface KeyBreakdown {
  readonly depth: number;
  readonly prefix: string;
}

/** The largest record. Reading a state needs at most twice this memory. */
const MAX_RECORD_BYTES = 64 * 1024 * 1024;
const KV_RECORD = 2;

/** Counts the records of a state.bin, Lictor's or Consul's: a msgpack header, then records of a type byte and a msgpack value. */
export async function readStatistics(chunks: AsyncIterable<Uint8Array>, breakdown?: KeyBreakdown): Promise<SnapshotStatistics> {
  const types = new Map<string, { Name: string; Sum: number; Count: number }>();
  const keys: typeof types = new Map();
  let totalBytes = 0;
  let totalKeyBytes = 0;
  for await (const record of readRecords(chunks)) {
    totalBytes += record.length;
    const type = record[0] ?? 0;
    add(types, recordNameOf(type), record.length);
    if (breakdown === undefined || type !== KV_RECORD) continue;
    const key = readMsgpackText(record, 1, 'Key');
    if (key === undefined || !key.startsWith(breakdown.prefix)) continue;
    add(keys, key.split('/').slice(0, breakdown.depth).join('/'), record.length);
    totalKeyBytes += record.length;
  }
  return { types: sorted(types), keys: sorted(keys), totalBytes, totalKeyBytes };
}

/** Yields each record with its type byte, without the header. @throws Error for a state that ends within a record */
async function* readRecords(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let pending: Uint8Array = new Uint8Array(0);
  let isPastHeader = false;
  for await (const chunk of chunks) {
    pending = pending.length === 0 ? chunk : Buffer.concat([pending, chunk]);
    let position = 0;
    while (position < pending.length) {
      const end = skipMsgpack(pending, isPastHeader ? position + 1 : position);
      if (end === undefined) break;
      if (isPastHeader) yield pending.subarray(position, end);
      isPastHeader = true;
      position = end;
    }
    pending = pending.subarray(position);
    if (pending.length > MAX_RECORD_BYTES) throw new Error(`a record is larger than ${MAX_RECORD_BYTES} bytes`);
  }
  if (pending.length > 0) throw new Error('unexpected EOF');
}

function add(groups: Map<string, { Name: string; Sum: number; Count: number }>, name: string, bytes: number): void {
  const group = groups.get(name) ?? { Name: name, Sum: 0, Count: 0 };
  group.Sum += bytes;
  group.Count++;
  groups.set(name, group);
}

function sorted(groups: ReadonlyMap<string, TypeStatistics>): readonly TypeStatistics[] {
  return [...groups.values()].sort((a, b) => b.Sum - a.Sum || (a.Name < b.Name ? -1 : 1));
}
