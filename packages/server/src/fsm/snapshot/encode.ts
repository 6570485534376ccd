import { crc32 } from 'node:zlib';
import { encodeMsgpack, encodeMsgpackTemporarily } from '../../msgpack/codec.ts';
import type { StateSnapshot } from '../../state/store.ts';
import { entryPrefix, type IndexState, type TableState } from '../../state/table-state.ts';
import {
  type BucketsRecord,
  endRecord,
  RECORD_TYPES,
  SNAPSHOT_FORMAT,
  SNAPSHOT_VERSION,
  type SnapshotHeader,
  type TableRecord,
} from './format.ts';

/** The size of a slice. Encoding one takes well under a millisecond. */
const SLICE_BYTES = 64 * 1024;
const BUCKETS_PER_RECORD = 256;
/** Names can be as long as a log entry, so their total length also ends a record. */
const BUCKET_VALUES_LENGTH = 256 * 1024;
/** The number of index entries after which the generator yields even without output. */
const ENTRIES_PER_PAUSE = 2048;

/**
 * Encodes the state in slices. Equal states give equal bytes on every server. An empty slice is only an opportunity for the caller to let
 * the event loop run.
 */
export function* encodeSnapshot(snapshot: Pick<StateSnapshot, 'appliedIndex' | 'tables'>): Generator<Uint8Array, void, undefined> {
  const sink = new SliceSink();
  const header: SnapshotHeader = { LastIndex: snapshot.appliedIndex, Format: SNAPSHOT_FORMAT, Version: SNAPSHOT_VERSION };
  sink.raw(encodeMsgpack(header));
  const tables = [...snapshot.tables.values()].filter((table) => table.index > 0).sort((left, right) => (left.name < right.name ? -1 : 1));
  for (const table of tables) yield* encodeTable(table, sink);
  yield sink.take();
  sink.record(RECORD_TYPES.index, endRecord(sink.checksum));
  yield sink.take();
}

function* encodeTable(table: TableState, sink: SliceSink): Generator<Uint8Array, void, undefined> {
  const Extinctions = Object.fromEntries(
    table.indexes.filter((index) => index.extinction > 0).map((index) => [index.name, index.extinction]),
  );
  const begin: TableRecord = {
    Record: 'table',
    Table: table.name,
    Index: table.index,
    Extinctions,
    ...(table.floor !== undefined && table.floor > 0 && { Floor: table.floor }),
  };
  sink.record(RECORD_TYPES.index, begin);
  const rowType = RECORD_TYPES.row(table.name);
  for (const [, row] of table.rows.entries()) {
    sink.record(rowType, row);
    if (sink.isFull) yield sink.take();
  }
  for (const [key, index] of table.tombstones.entries()) {
    sink.record(RECORD_TYPES.tombstone, { Tombstone: key, Index: index });
    if (sink.isFull) yield sink.take();
  }
  for (const index of table.indexes) yield* encodeBuckets(index, sink);
}

/** Writes the buckets whose index cannot be computed from their rows, because a row was removed after the newest one was written. */
function* encodeBuckets(index: IndexState, sink: SliceSink): Generator<Uint8Array, void, undefined> {
  // Buckets and entries have the same order, so one pass over both finds the rows of each bucket.
  const entries = index.entries.entries();
  let entry = entries.next();
  let visited = 0;
  let valuesLength = 0;
  let buckets: (readonly [string, number])[] = [];
  for (const [value, bucket] of index.buckets.entries()) {
    const prefix = entryPrefix(value);
    let newest = 0;
    for (; entry.done !== true && entry.value[0].startsWith(prefix); entry = entries.next()) {
      newest = Math.max(newest, entry.value[1].ModifyIndex);
      if (++visited % ENTRIES_PER_PAUSE === 0) yield NOTHING;
    }
    if (bucket.index === newest) continue;
    buckets.push([value, bucket.index]);
    valuesLength += value.length;
    if (buckets.length < BUCKETS_PER_RECORD && valuesLength < BUCKET_VALUES_LENGTH) continue;
    sink.record(RECORD_TYPES.index, bucketsRecord(index.name, buckets));
    buckets = [];
    valuesLength = 0;
    if (sink.isFull) yield sink.take();
  }
  if (buckets.length > 0) sink.record(RECORD_TYPES.index, bucketsRecord(index.name, buckets));
}

function bucketsRecord(name: string, buckets: BucketsRecord['Buckets']): BucketsRecord {
  return { Record: 'buckets', Name: name, Buckets: buckets };
}

/** Collects records into slices and computes the checksum over all slices. */
class SliceSink {
  checksum = 0;
  /** It is used again for each slice, so that large rows leave little garbage. */
  #buffer = Buffer.allocUnsafeSlow(2 * SLICE_BYTES);
  #bytes = 0;

  get isFull(): boolean {
    return this.#bytes >= SLICE_BYTES;
  }

  raw(bytes: Uint8Array): void {
    const end = this.#bytes + bytes.length;
    if (end > this.#buffer.length) this.#buffer = Buffer.concat([this.#buffer], end + SLICE_BYTES);
    this.#buffer.set(bytes, this.#bytes);
    this.#bytes = end;
  }

  record(type: number, value: unknown): void {
    this.raw(Uint8Array.of(type));
    this.raw(encodeMsgpackTemporarily(value));
  }

  take(): Uint8Array {
    const slice = Buffer.from(this.#buffer.subarray(0, this.#bytes));
    this.#bytes = 0;
    this.checksum = crc32(slice, this.checksum);
    return slice;
  }
}

const NOTHING = new Uint8Array(0);
