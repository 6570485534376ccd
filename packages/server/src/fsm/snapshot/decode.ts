import { crc32 } from 'node:zlib';
import { runToEnd, type Steps } from '@lictor/base';
import { LictorError, type RaftIndex, rejected, schema } from '@lictor/protocol/internal';
import { encodeMsgpack } from '../../msgpack/codec.ts';
import { TableLoader } from '../../state/table-loader.ts';
import type { TableState } from '../../state/table-state.ts';
import { configEntriesTable } from '../../state/tables/config-entries.ts';
import type { Table } from '../../state/types.ts';
import { isConfigEntry } from '../config-entries/guards.ts';
import {
  type BucketsRecord,
  BUFFERED_STATE_BYTES,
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
/** The number of bytes that are joined to an unfinished record at a time. */
const PIECE_BYTES = 512 * 1024;
const END_BYTES = encodeEnd(0).length;
const NOTHING = Buffer.alloc(0);

/** Decodes the output of `encodeSnapshot` from pieces of any size. Besides the tables, it buffers at most one record and one piece. */
export class SnapshotDecoder {
  readonly #byName: ReadonlyMap<string, Table<never>>;
  readonly #maxRecordBytes: number;
  readonly #loaders = new Map<string, TableLoader>();
  readonly #reader = new RecordReader();
  #current: OpenTable | undefined;
  #lastIndex: number | undefined;
  /** The start of a record that is not complete yet, then the last bytes so far. Those are the end record when no more bytes follow. */
  #rest: Buffer = NOTHING;
  /** The checksum of the bytes before `#rest`. */
  #checksum = 0;

  constructor(known: readonly Table<never>[], maxRecordBytes = MAX_RECORD_BYTES) {
    this.#maxRecordBytes = maxRecordBytes;
    this.#byName = new Map(known.map((table) => [table.name, table]));
  }

  /** The bytes that follow the last decoded record. */
  get rest(): Uint8Array {
    return this.#rest;
  }

  /** @throws LictorError `rejected` when the bytes are damaged or not a Lictor snapshot */
  push(bytes: Uint8Array): void {
    runToEnd(this.pushInSteps(bytes));
  }

  /** Like `push`. It returns the bytes of the records that these have completed. */
  *pushInSteps(bytes: Uint8Array): Steps<Uint8Array> {
    return yield* this.#take(Buffer.concat([this.#rest, bytes]), END_BYTES, false);
  }

  /** Like `pushInSteps`, for bytes that never change and have no part of the end record. Long values of rows stay views of them. */
  *adopt(bytes: Uint8Array): Steps {
    const held = this.#rest.length === 0 ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length) : Buffer.concat([this.#rest, bytes]);
    yield* this.#take(held, 0, true);
  }

  /** Drops the rows so far, for a caller that only checks the snapshot. The result of `finish` is then incomplete. */
  dropRows(): void {
    this.#loaders.clear();
    if (this.#current !== undefined) this.#current = beginTable(this.#current.record, this.#byName);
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

  *#take(held: Buffer, keptBytes: number, isShared: boolean): Steps<Uint8Array> {
    const sure = held.subarray(0, Math.max(0, held.length - keptBytes));
    this.#reader.open(sure, isShared);
    yield* this.#readAll(sure);
    const records = held.subarray(0, this.#reader.end);
    if (records.length > 0) this.#checksum = crc32(records, this.#checksum);
    this.#rest = held.subarray(records.length);
    if (this.#rest.length > this.#maxRecordBytes + END_BYTES) throw damaged('a record is too large');
    yield;
    return records;
  }

  *#readAll(bytes: Buffer): Steps {
    if (this.#lastIndex === undefined) {
      const header = this.#read(0);
      if (header === undefined) return;
      this.#lastIndex = readHeader(header);
    }
    for (let pausedAt = 0; ; ) {
      const type = bytes[this.#reader.end];
      const record = this.#read(this.#reader.end + 1);
      if (type === undefined || record === undefined) return;
      this.#add(type, record);
      if (this.#reader.end - pausedAt < STEP_BYTES) continue;
      pausedAt = this.#reader.end;
      yield;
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
  for (const part of [bytes].flat()) {
    for (let start = 0; start < part.length; start += PIECE_BYTES) yield* decoder.pushInSteps(part.subarray(start, start + PIECE_BYTES));
  }
  return yield* decoder.finish();
}

/** Like `decodeSnapshot`, for a stream. It blocks the event loop, and is for the command line. */
export async function decodeStream(state: AsyncIterable<Uint8Array>, known: readonly Table<never>[]): Promise<DecodedSnapshot> {
  const decoder = new SnapshotDecoder(known);
  for await (const piece of state) decoder.push(piece);
  return runToEnd(decoder.finish());
}

/**
 * Decodes the chunks of a restore. The long values of a long state stay views of them, so that the log, the chunks and the new state have
 * one copy together. A chunk then stays in memory while one of its values does.
 * @throws LictorError `rejected`
 */
export function* decodeChunks(chunks: readonly Uint8Array[], known: readonly Table<never>[]): Steps<DecodedSnapshot> {
  const decoder = new SnapshotDecoder(known);
  let bytesLeft = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  const isLong = bytesLeft > BUFFERED_STATE_BYTES;
  for (const chunk of chunks) {
    bytesLeft -= chunk.length;
    yield* isLong && bytesLeft >= END_BYTES ? decoder.adopt(chunk) : decoder.pushInSteps(chunk);
  }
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
  readonly record: Omit<TableRecord, 'Record'>;
  readonly loader: TableLoader;
  readonly rowType: number;
  readonly isRow: (row: unknown) => boolean;
}

function beginTable(record: Omit<TableRecord, 'Record'>, known: ReadonlyMap<string, Table<never>>): OpenTable {
  const table = known.get(record.Table);
  if (table === undefined) throw damaged(`table ${JSON.stringify(record.Table)} is not known to this version`);
  const { name } = table;
  const loader = new TableLoader(table, record.Index, record.Extinctions, record.Floor);
  return { name, record, loader, rowType: RECORD_TYPES.row(name), isRow: guardRowsOf(table) };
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
  return rejected(`failed to restore snapshot: ${why}`);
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
