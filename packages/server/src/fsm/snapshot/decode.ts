import { isObject, type Steps } from '@lictor/base';
import { LictorError, type RaftIndex, schema } from '@lictor/protocol';
import { crc32 } from 'node:zlib';
import { createTableState, entryKey, type IndexState, type TableState } from '../../state/table-state.ts';
import { configEntriesTable } from '../../state/tables/config-entries.ts';
import type { Table } from '../../state/types.ts';
import { decodeMsgpack, encodeMsgpack } from '../../msgpack/codec.ts';
import { measureMsgpack } from '../../msgpack/measure.ts';
import { isConfigEntry } from '../config-entries/guards.ts';
import {
  type BucketsRecord,
  endRecord,
  RECORD_TYPES,
  SNAPSHOT_FORMAT,
  SNAPSHOT_VERSION,
  type TableRecord,
  type TombstoneRecord,
} from './format.ts';

export interface DecodedSnapshot {
  readonly lastIndex: number;
  readonly tables: ReadonlyMap<string, TableState>;
}

/** The number of bytes that one step decodes, which takes about a millisecond. */
const STEP_BYTES = 64 * 1024;
const END_BYTES = encodeEnd(0).length;
/** Larger than any valid row. Without this limit, a forged length could make the decoder buffer the whole input. */
const MAX_RECORD_BYTES = 8 * 1024 * 1024;
const NOTHING = Buffer.alloc(0);

/** Decodes the output of `encodeSnapshot` from pieces of any size. Besides the tables, it buffers at most one record and one piece. */
export class SnapshotDecoder {
  readonly #byName: ReadonlyMap<string, Table<never>>;
  readonly #tables = new Map<string, TableState>();
  #current: OpenTable | undefined;
  #lastIndex: number | undefined;
  /** The last bytes received so far. They are the end record when no more bytes follow. */
  #tail: Buffer = NOTHING;
  /** The start of a record that is not complete yet. */
  #partial: Buffer = NOTHING;
  #checksum = 0;

  constructor(known: readonly Table<never>[]) {
    this.#byName = new Map(known.map((table) => [table.name, table]));
  }

  /** @throws LictorError `rejected` when the bytes are damaged or not a Lictor snapshot */
  push(bytes: Uint8Array): void {
    const held = Buffer.concat([this.#tail, bytes]);
    const end = Math.max(0, held.length - END_BYTES);
    this.#tail = held.subarray(end);
    const sure = held.subarray(0, end);
    this.#checksum = crc32(sure, this.#checksum);
    const reader = new RecordReader(this.#partial.length === 0 ? sure : Buffer.concat([this.#partial, sure]));
    this.#readAll(reader);
    // Copy the rest, so that the whole piece can be freed.
    this.#partial = Buffer.from(reader.rest);
    if (this.#partial.length > MAX_RECORD_BYTES) throw damaged('a record is too large');
  }

  /** Like `push`, for input of any length. */
  *pushInSteps(bytes: Uint8Array): Steps {
    for (let start = 0; start < bytes.length; start += STEP_BYTES) {
      this.push(bytes.subarray(start, start + STEP_BYTES));
      yield;
    }
  }

  /** @throws LictorError `rejected` */
  finish(): DecodedSnapshot {
    if (this.#tail.length < END_BYTES) throw damaged('truncated');
    if (!encodeEnd(this.#checksum).equals(this.#tail)) throw damaged('checksum mismatch');
    if (this.#partial.length > 0) throw damaged('truncated');
    if (this.#lastIndex === undefined) throw damaged('no header');
    return { lastIndex: this.#lastIndex, tables: this.#tables };
  }

  #readAll(reader: RecordReader): void {
    if (this.#lastIndex === undefined) {
      const header = reader.header();
      if (header === undefined) return;
      this.#lastIndex = readHeader(header);
    }
    for (let next = reader.record(); next !== undefined; next = reader.record()) this.#add(next.type, next.value);
  }

  #add(type: number, record: Readonly<Record<string, unknown>>): void {
    if (type === RECORD_TYPES.index && record['Record'] === 'table') {
      if (!isTableRecord(record)) throw damaged('a table without a name or an index');
      this.#current = beginTable(record, this.#byName);
      this.#tables.set(this.#current.state.name, this.#current.state);
    } else if (this.#current !== undefined) {
      addRecord(this.#current, type, record);
    } else {
      throw damaged('a row before its table');
    }
  }
}

/**
 * Decodes a complete snapshot in steps.
 * @throws LictorError `rejected` when the bytes are damaged or not a Lictor snapshot
 */
export function* decodeSnapshot(bytes: Uint8Array, known: readonly Table<never>[]): Steps<DecodedSnapshot> {
  const decoder = new SnapshotDecoder(known);
  yield* decoder.pushInSteps(bytes);
  return decoder.finish();
}

function encodeEnd(checksum: number): Buffer {
  return Buffer.concat([Uint8Array.of(RECORD_TYPES.index), encodeMsgpack(endRecord(checksum))]);
}

function readHeader(header: Readonly<Record<string, unknown>>): number {
  const { LastIndex, Format, Version } = header;
  if (Format !== SNAPSHOT_FORMAT) throw damaged('not a Lictor snapshot');
  if (Version === undefined) throw damaged('no format version');
  if (Version !== SNAPSHOT_VERSION) throw damaged(`format version ${JSON.stringify(Version)} is not known`);
  if (!Number.isSafeInteger(LastIndex)) throw damaged('no index');
  return LastIndex as number;
}

/** The table whose records are being read. */
interface OpenTable {
  readonly state: TableState;
  readonly table: Table<never>;
  readonly isRow: (row: unknown) => boolean;
}

function beginTable(record: Omit<TableRecord, 'Record'>, known: ReadonlyMap<string, Table<never>>): OpenTable {
  const table = known.get(record.Table);
  if (table === undefined) throw damaged(`table ${JSON.stringify(record.Table)} is not known to this version`);
  const state = createTableState(table);
  state.index = record.Index;
  for (const index of state.indexes) index.extinction = record.Extinctions[index.name] ?? 0;
  return { state, table, isRow: guardRowsOf(table) };
}

function addRecord(open: OpenTable, type: number, record: Readonly<Record<string, unknown>>): void {
  const { state } = open;
  if (type === RECORD_TYPES.tombstone && isTombstoneRecord(record)) {
    state.tombstones.set(record.Tombstone, record.Index);
  } else if (type === RECORD_TYPES.index && record['Record'] === 'buckets' && isBucketsRecord(record)) {
    setBuckets(state, record);
  } else if (type === RECORD_TYPES.row(state.name)) {
    addRow(open, record as unknown as RaftIndex);
  } else {
    throw damaged(`unknown record type ${type}`);
  }
}

function addRow({ state, table, isRow }: OpenTable, row: RaftIndex): void {
  if (!Number.isSafeInteger(row.CreateIndex) || !Number.isSafeInteger(row.ModifyIndex)) throw damaged('a row without indexes');
  if (!isRow(row)) throw damaged(`a row of table ${JSON.stringify(table.name)} is malformed`);
  const key = table.key(row as never);
  state.rows.set(key, row);
  for (const index of state.indexes) for (const value of new Set(index.values(row))) addEntry(index, value, key, row);
}

function addEntry(index: IndexState, value: string, key: string, row: RaftIndex): void {
  const bucket = index.buckets.get(value);
  index.entries.set(entryKey(value, key), row);
  index.buckets.set(value, { count: (bucket?.count ?? 0) + 1, index: Math.max(bucket?.index ?? 0, row.ModifyIndex) });
}

function setBuckets(state: TableState, record: Omit<BucketsRecord, 'Record'>): void {
  const index = state.indexes.find((each) => each.name === record.Name);
  // Ignore an index that this version does not have: indexes are rebuilt from the rows.
  if (index === undefined) return;
  for (const [value, at] of record.Buckets) {
    const bucket = index.buckets.get(value);
    if (bucket !== undefined) index.buckets.set(value, { count: bucket.count, index: at });
  }
}

/** Reads complete records from the start of some bytes. */
class RecordReader {
  #position = 0;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** The bytes after the last complete record. */
  get rest(): Uint8Array {
    return this.#bytes.subarray(this.#position);
  }

  header(): Readonly<Record<string, unknown>> | undefined {
    return this.#map(this.#position);
  }

  record(): { readonly type: number; readonly value: Readonly<Record<string, unknown>> } | undefined {
    const type = this.#bytes[this.#position];
    if (type === undefined) return undefined;
    const value = this.#map(this.#position + 1);
    return value === undefined ? undefined : { type, value };
  }

  #map(start: number): Readonly<Record<string, unknown>> | undefined {
    const end = measureMsgpack(this.#bytes, start);
    if (end === 'truncated') return undefined;
    if (typeof end === 'string') throw damaged(end);
    const value = decodeMsgpack(this.#bytes.subarray(start, end));
    if (!isObject(value)) throw damaged('a record is not a map');
    this.#position = end;
    return value as Readonly<Record<string, unknown>>;
  }
}

function damaged(why: string): LictorError {
  return new LictorError('rejected', `failed to restore snapshot: ${why}`);
}

const { guard, integer, list, object, record: recordOf, string, unknown } = schema;

/**
 * Checks the types of a snapshot's rows before they become state. Readers and leader tasks rely on these types, and a state that makes them
 * throw would survive every restart. The checksum of an archive proves that it is complete, not that its rows are valid.
 *
 * Only types are checked, never content: a stricter content rule in a new version must not prevent a server from starting with the data that
 * it stored before.
 */
export function guardRowsOf(table: Table<never>): (row: unknown) => boolean {
  return table.name === configEntriesTable.name ? isConfigEntry : guard(table.schema);
}

const isTableRecord: (value: unknown) => value is Omit<TableRecord, 'Record'> = guard(
  object({ Table: string(), Index: integer(), Extinctions: recordOf(integer()) }),
);

const isTombstoneRecord: (value: unknown) => value is TombstoneRecord = guard(object({ Tombstone: string(), Index: integer() }));

const hasBuckets = guard(object({ Name: string(), Buckets: list(unknown()) }));

function isBucketsRecord(value: unknown): value is Omit<BucketsRecord, 'Record'> {
  return hasBuckets(value) && value.Buckets.every((pair) => Array.isArray(pair) && typeof pair[0] === 'string' && Number.isFinite(pair[1]));
}
