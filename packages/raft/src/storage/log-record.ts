import { crc32 } from 'node:zlib';
import { isObject, maybeParseJson } from '@lictor/base';
import type { Entry, EntryKind, HardState } from '../core/entry.ts';
import { newerFormat } from '../core/errors.ts';

/**
 * The format of an entry on disk, big-endian: checksum u32, version u8, kind u8, previous u32, index u64, term u64, data.
 *
 * `previous` is the checksum of the preceding record. It detects a valid record in the wrong place: one that a lost write should have
 * replaced or removed.
 */
const VERSION = 1;
const REFERENCE_VERSION = 2;
const HEADER_BYTES = 26;
const KINDS: readonly EntryKind[] = ['command', 'noop', 'membership'];

export interface EntryRecord {
  readonly entry: Entry;
  readonly previous: number;
  readonly checksum: number;
}

export function encodeEntry(entry: Entry, previous: number): { readonly bytes: Uint8Array; readonly checksum: number } {
  const record = Buffer.allocUnsafe(HEADER_BYTES + entry.data.length);
  record.writeUInt8(VERSION, 4);
  record.writeUInt8(KINDS.indexOf(entry.kind), 5);
  record.writeUInt32BE(previous, 6);
  writeCount(record, entry.index, 10);
  writeCount(record, entry.term, 18);
  record.set(entry.data, HEADER_BYTES);
  const checksum = crc32(record.subarray(4));
  record.writeUInt32BE(checksum, 0);
  return { bytes: record, checksum };
}

/** Writes a safe integer as u64, without the cost of a bigint. */
export function writeCount(into: Buffer, count: number, offset: number): void {
  into.writeUInt32BE(Math.floor(count / 2 ** 32), offset);
  into.writeUInt32BE(count >>> 0, offset + 4);
}

/** Returns undefined for a damaged record. @throws RaftError `newer-format` */
export function decodeEntry(bytes: Uint8Array): EntryRecord | undefined {
  const record = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (record.length < HEADER_BYTES) return undefined;
  const checksum = record.readUInt32BE(0);
  const kind = KINDS[record.readUInt8(5)];
  if (checksum !== crc32(record.subarray(4))) return undefined;
  const version = record.readUInt8(4);
  checkVersion(version, REFERENCE_VERSION);
  if (version !== VERSION || kind === undefined) return undefined;
  const index = Number(record.readBigUInt64BE(10));
  const term = Number(record.readBigUInt64BE(18));
  if (!isCount(index) || !isCount(term)) return undefined;
  const data = record.subarray(HEADER_BYTES);
  return { entry: { index, term, kind, data }, previous: record.readUInt32BE(6), checksum };
}

/** The place of an entry's record in a file of its own. */
export interface Reference {
  readonly file: number;
  readonly offset: number;
  readonly length: number;
}

/**
 * The format is checksum u32, version u8, zero u8, length u32, file u64, offset u64. It is as long as the header of an entry, so that earlier
 * releases report its version and no damage.
 */
export function encodeReference({ file, offset, length }: Reference): Uint8Array {
  const record = Buffer.alloc(HEADER_BYTES);
  record.writeUInt8(REFERENCE_VERSION, 4);
  record.writeUInt32BE(length, 6);
  writeCount(record, file, 10);
  writeCount(record, offset, 18);
  record.writeUInt32BE(crc32(record.subarray(4)), 0);
  return record;
}

/** Returns undefined for any other record, and for a damaged one. */
export function decodeReference(bytes: Uint8Array): Reference | undefined {
  if (bytes.length !== HEADER_BYTES || bytes[4] !== REFERENCE_VERSION) return undefined;
  const record = Buffer.from(bytes);
  if (record.readUInt32BE(0) !== crc32(record.subarray(4))) return undefined;
  return { length: record.readUInt32BE(6), file: Number(record.readBigUInt64BE(10)), offset: Number(record.readBigUInt64BE(18)) };
}

/** Written with every batch. It contains the hard state and the end of the log, so that missing records at the end are detected. */
export interface LogState {
  readonly hardState: HardState;
  /** 0 if the log is empty. */
  readonly lastIndex: number;
  /** The checksum of the last record, or 0 if there is none. */
  readonly lastChecksum: number;
}

/** Encodes the state as a checksum (u32) and JSON. */
export function encodeLogState(state: LogState): Uint8Array {
  const { term, vote, commit } = state.hardState;
  const { lastIndex, lastChecksum } = state;
  const json = Buffer.from(JSON.stringify({ version: VERSION, term, vote, commit, lastIndex, lastChecksum }));
  const record = Buffer.allocUnsafe(4 + json.length);
  record.writeUInt32BE(crc32(json), 0);
  record.set(json, 4);
  return record;
}

/** Returns undefined for a damaged record. @throws RaftError `newer-format` */
export function decodeLogState(bytes: Uint8Array): LogState | undefined {
  const record = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (record.length < 4 || record.readUInt32BE(0) !== crc32(record.subarray(4))) return undefined;
  const fields = maybeParseJson(record.toString('utf8', 4));
  if (!isObject(fields)) return undefined;
  const { version, term, vote, commit, lastIndex, lastChecksum } = fields;
  if (isCount(version)) checkVersion(version, VERSION);
  if (version !== VERSION || !isCount(term) || !isCount(commit) || !isCount(lastIndex) || !isCount(lastChecksum)) return undefined;
  if (vote !== undefined && typeof vote !== 'string') return undefined;
  return { hardState: { term, vote, commit }, lastIndex, lastChecksum };
}

function checkVersion(version: number, known: number): void {
  if (version > known) throw newerFormat('the raft log', version, known);
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0 && !Object.is(value, -0);
}
