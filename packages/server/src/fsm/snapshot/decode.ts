import type { Steps } from '@lictor/base';
import { LictorError, type RaftIndex, schema } from '@lictor/protocol';
import { crc32 } from 'node:zlib';
import { TableLoader } from '../../state/table-loader.ts';
import type { TableState } from '../../state/table-state.ts';
import { configEntriesTable } from '../../state/tables/config-entries.ts';
import type { Table } from '../../state/types.ts';
import { encodeMsgpack } from '../../msgpack/codec.ts';
import { isConfigEntry } from '../config-entries/guards.ts';
import {
  type BucketsRecord,
  endRecord,
  MAX_RECORD_BYTES,
  RECORD_TYPES,
  SNAPSHOT_FORMAT,
  SNAPSHOT_VERSION,
  type TableRecord,
  type TombstoneRecord,
} from './format.ts';
import { type DecodedRecord, RecordReader } from './record-reader.ts';

export interface DecodedSnapshot {
  readonly lastIndex: number;
  readonly tables: ReadonlyMap<string, TableState>;
}

/** The number of bytes that one step decodes, which takes about a millisecond. */
const STEP_BYTES = 64 * 1024;
const END_BYTES = encodeEnd(0).length;
const NOTHING = Buffer.alloc(0);

/** Decodes the output of `encodeSnapshot` from pieces of any size. Besides the tables, it buffers at most one record and one piece. */
export class SnapshotDecoder {
  readonly #byName: ReadonlyMap<string, Table<never>>;
  readonly #loaders = new Map<string, TableLoader>();
  readonly #reader = new RecordReader();
  #current: OpenTable | undefined;
  #lastIndex: number | undefined;
  /** The start of a record that is not complete yet, then the last bytes so far. Those are the end record when no more bytes follow. */
  #rest: Buffer = NOTHING;
  /** The checksum of the bytes before `#rest`. */
  #checksum = 0;

  constructor(known: readonly Table<never>[]) {
    this.#byName = new Map(known.map((table) => [table.name, table]));
  }

  /** @throws LictorError `rejected` when the bytes are damaged or not a Lictor snapshot */
  push(bytes: Uint8Array): void {
    const held = Buffer.concat([this.#rest, bytes]);
    const sure = held.subarray(0, Math.max(0, held.length - END_BYTES));
    this.#reader.open(sure);
    this.#readAll(sure);
    const { end } = this.#reader;
    this.#checksum = crc32(held.subarray(0, end), this.#checksum);
    this.#rest = held.subarray(end);
    if (this.#rest.length > MAX_RECORD_BYTES + END_BYTES) throw damaged('a record is too large');
  }

  /** Like `push`, for input of any length. */
  *pushInSteps(bytes: Uint8Array): Steps {
    for (let start = 0; start < bytes.length; start += STEP_BYTES) {
      this.push(bytes.subarray(start, start + STEP_BYTES));
      yield;
    }
  }

  /** Checks the end of the snapshot, and builds the secondary indexes. @throws LictorError `rejected` */
  *finish(): Steps<DecodedSnapshot> {
    const partialBytes = this.#rest.length - END_BYTES;
    if (partialBytes < 0) throw damaged('truncated');
    const checksum = crc32(this.#rest.subarray(0, partialBytes), this.#checksum);
    if (!encodeEnd(checksum).equals(this.#rest.subarray(partialBytes))) throw damaged('checksum mismatch');
    if (partialBytes > 0) throw damaged('truncated');
    if (this.#lastIndex === undefined) throw damaged('no header');
    const tables = new Map<string, TableState>();
    for (const [name, loader] of this.#loaders) tables.set(name, yield* loader.finish());
    return { lastIndex: this.#lastIndex, tables };
  }

  #readAll(bytes: Buffer): void {
    if (this.#lastIndex === undefined) {
      const header = this.#read(0);
      if (header === undefined) return;
      this.#lastIndex = readHeader(header);
    }
    for (;;) {
      const type = bytes[this.#reader.end];
      const record = this.#read(this.#reader.end + 1);
      if (type === undefined || record === undefined) return;
      this.#add(type, record);
    }
  }

  /** Returns undefined when the record is not complete yet. */
  #read(start: number): DecodedRecord | undefined {
    const record = this.#reader.read(start);
    if (typeof record !== 'string') return record;
    if (record === 'truncated') return undefined;
    throw damaged(record);
  }

  #add(type: number, record: DecodedRecord): void {
    if (type === RECORD_TYPES.index && record['Record'] === 'table') {
      if (!isTableRecord(record)) throw damaged('a table without a name or an index');
      this.#current = beginTable(record, this.#byName);
      this.#loaders.set(this.#current.name, this.#current.loader);
    } else if (this.#current !== undefined) {
      addRecord(this.#current, type, record);
    } else {
      throw damaged('a row before its table');
    }
  }
}

/**
 * Decodes a complete snapshot, or all of its parts, in steps.
 * @throws LictorError `rejected` when the bytes are damaged or not a Lictor snapshot
 */
export function* decodeSnapshot(bytes: Uint8Array | readonly Uint8Array[], known: readonly Table<never>[]): Steps<DecodedSnapshot> {
  const decoder = new SnapshotDecoder(known);
  for (const part of [bytes].flat()) yield* decoder.pushInSteps(part);
  return yield* decoder.finish();
}

function encodeEnd(checksum: number): Buffer {
  return Buffer.concat([Uint8Array.of(RECORD_TYPES.index), encodeMsgpack(endRecord(checksum))]);
}

function readHeader(header: DecodedRecord): number {
  const { LastIndex, Format, Version } = header;
  if (Format !== SNAPSHOT_FORMAT) throw damaged('not a Lictor snapshot');
  if (Version === undefined) throw damaged('no format version');
  if (Version !== SNAPSHOT_VERSION) throw damaged(`format version ${JSON.stringify(Version)} is not known`);
  if (!Number.isSafeInteger(LastIndex)) throw damaged('no index');
  return LastIndex as number;
}

/** The table whose records are being read. */
interface OpenTable {
  readonly name: string;
  readonly loader: TableLoader;
  readonly rowType: number;
  readonly isRow: (row: unknown) => boolean;
}

function beginTable(record: Omit<TableRecord, 'Record'>, known: ReadonlyMap<string, Table<never>>): OpenTable {
  const table = known.get(record.Table);
  if (table === undefined) throw damaged(`table ${JSON.stringify(record.Table)} is not known to this version`);
  const { name } = table;
  const loader = new TableLoader(table, record.Index, record.Extinctions, record.Floor);
  return { name, loader, rowType: RECORD_TYPES.row(name), isRow: guardRowsOf(table) };
}

function addRecord(open: OpenTable, type: number, record: DecodedRecord): void {
  if (type === open.rowType) {
    addRow(open, record as unknown as RaftIndex);
  } else if (type === RECORD_TYPES.tombstone && isTombstoneRecord(record)) {
    open.loader.addTombstone(record.Tombstone, record.Index);
  } else if (type === RECORD_TYPES.index && record['Record'] === 'buckets' && isBucketsRecord(record)) {
    open.loader.setBuckets(record.Name, record.Buckets);
  } else {
    throw damaged(`unknown record type ${type}`);
  }
}

function addRow({ name, loader, isRow }: OpenTable, row: RaftIndex): void {
  if (!Number.isSafeInteger(row.CreateIndex) || !Number.isSafeInteger(row.ModifyIndex)) throw damaged('a row without indexes');
  if (!isRow(row)) throw damaged(`a row of table ${JSON.stringify(name)} is malformed`);
  loader.addRow(row);
}

function damaged(why: string): LictorError {
  return new LictorError('rejected', `failed to restore snapshot: ${why}`);
}

const { guard, integer, list, object, optional, record: recordOf, string, unknown } = schema;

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
  object({ Table: string(), Index: integer(), Extinctions: recordOf(integer()), Floor: optional(integer()) }),
);

const isTombstoneRecord: (value: unknown) => value is TombstoneRecord = guard(object({ Tombstone: string(), Index: integer() }));

const hasBuckets = guard(object({ Name: string(), Buckets: list(unknown()) }));

function isBucketsRecord(value: unknown): value is Omit<BucketsRecord, 'Record'> {
  return hasBuckets(value) && value.Buckets.every((pair) => Array.isArray(pair) && typeof pair[0] === 'string' && Number.isFinite(pair[1]));
}
