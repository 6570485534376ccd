import type { Steps } from '@lictor/base';
import { isOneBitOff, maskedCrc32c } from './crc32c.ts';

/**
 * The format of LevelDB's log files (https://github.com/google/leveldb, log_format). Blocks of 32 KiB contain fragments with a checksum (u32), a length (u16), a
 * type (u8) and data. A write is one full fragment, or a first one, any number of middle ones and a last one.
 */
const BLOCK_BYTES = 32 * 1024;
const HEADER_BYTES = 7;
const FULL = 1;
const FIRST = 2;
const LAST = 4;
/** The header of a batch: sequence number (u64) and count (u32). */
const BATCH_HEADER_BYTES = 12;
/** A disk writes each sector completely or not at all. */
const SECTOR_BYTES = 512;
/** The number of zero bytes at the end of a file that count as filler from the file system, not as data. */
const FILLER_BYTES = 8;

/** One write, whose fragments are joined. */
export interface LogWrite {
  readonly offset: number;
  readonly data: Buffer;
}

/** The position where the file stops being valid. */
interface InvalidWrite {
  /** The start of the incomplete write. */
  readonly offset: number;
  /** The start of the invalid fragment. */
  readonly fragment: number;
  readonly reason: string;
}

export type LogEnd =
  | { readonly state: 'whole' }
  /** The last write did not reach the disk completely, so it was never acknowledged. */
  | { readonly state: 'torn'; readonly offset: number }
  | { readonly state: 'damaged'; readonly offset: number; readonly reason: string };

/** The number of bytes to read before the caller can do other work. */
const STEP_BYTES = 1024 * 1024;

/**
 * Examines a log file, and distinguishes a write that a crash has cut off from one that was damaged later. This relies on each write being
 * synced before the next one: a write that is followed by another was complete.
 * @param isBatches whether the writes are batches with increasing sequence numbers, unlike those of a manifest
 * @yields after each part of the work
 */
export function* examineLogFile(bytes: Buffer, isBatches: boolean, onWrite: (write: LogWrite) => void = () => undefined): Steps<LogEnd> {
  let nextSequence = 0n;
  let pauseAt = STEP_BYTES;
  const reader = readWrites(bytes);
  for (;;) {
    const next = reader.next();
    if (next.done === true) {
      if (next.value === undefined) return { state: 'whole' };
      return classifyEnd(bytes, next.value, isBatches ? nextSequence : undefined);
    }
    const { offset, data } = next.value;
    if (isBatches) {
      const isBatch = data.length >= BATCH_HEADER_BYTES;
      const sequence = isBatch ? data.readBigUInt64LE(0) : -1n;
      // The file system may expose old data of another file here.
      if (sequence < nextSequence) return classifyEnd(bytes, { offset, fragment: offset, reason: 'a wrong sequence number' }, nextSequence);
      nextSequence = sequence + BigInt(data.readUInt32LE(8));
    }
    onWrite(next.value);
    if (offset < pauseAt) continue;
    pauseAt = offset + STEP_BYTES;
    yield;
  }
}

/** Returns undefined if the file ends exactly after a write. */
function* readWrites(bytes: Buffer): Generator<LogWrite, InvalidWrite | undefined> {
  let parts: Buffer[] = [];
  let start = 0;
  for (let position = 0; ; ) {
    const left = BLOCK_BYTES - (position % BLOCK_BYTES);
    if (left < HEADER_BYTES) position += left;
    const offset = parts.length === 0 ? position : start;
    if (position >= bytes.length) return parts.length === 0 ? undefined : { offset, fragment: position, reason: 'no end' };
    const fragment = fragmentAt(bytes, position);
    if (typeof fragment === 'string') return { offset, fragment: position, reason: fragment };
    const { type, data } = fragment;
    const isStart = type === FULL || type === FIRST;
    if (isStart !== (parts.length === 0)) return { offset, fragment: position, reason: 'parts of different writes' };
    if (isStart) start = position;
    parts.push(data);
    position += HEADER_BYTES + data.length;
    if (type !== FULL && type !== LAST) continue;
    yield { offset: start, data: parts.length === 1 ? data : Buffer.concat(parts) };
    parts = [];
  }
}

/** Returns a text that describes the error if the fragment is invalid. */
function fragmentAt(bytes: Buffer, position: number): { readonly type: number; readonly data: Buffer } | string {
  const blockEnd = position - (position % BLOCK_BYTES) + BLOCK_BYTES;
  if (position + HEADER_BYTES > bytes.length) return 'half a header';
  const end = position + HEADER_BYTES + bytes.readUInt16LE(position + 4);
  const type = bytes.readUInt8(position + 6);
  if (end > Math.min(blockEnd, bytes.length)) return 'a wrong length';
  if (type < FULL || type > LAST) return 'a wrong type';
  if (maskedCrc32c(bytes.subarray(position + 6, end)) !== bytes.readUInt32LE(position)) return 'a wrong checksum';
  return { type, data: bytes.subarray(position + HEADER_BYTES, end) };
}

/**
 * Decides whether the file is torn or damaged. `nextSequence` is the expected number of the next batch; undefined if the writes are not
 * batches.
 */
function classifyEnd(bytes: Buffer, { offset, fragment, reason }: InvalidWrite, nextSequence: bigint | undefined): LogEnd {
  const damaged: LogEnd = { state: 'damaged', offset, reason };
  if (hasLaterWrite(bytes, fragment + 1, nextSequence)) return damaged;
  const isFirstFragment = offset === fragment;
  const isTruncated = reason === 'half a header' || reason === 'no end';
  if (isTruncated) return { state: 'torn', offset };
  if (hasFlippedBit(bytes, fragment)) return damaged;
  // The write continues after the end of the file, lacks a sector, or ends in zeros from the file system.
  if (reason === 'a wrong length' && goesBeyondFile(bytes, fragment)) return { state: 'torn', offset };
  if (hasMissingSector(bytes, offset) || endsInZeros(bytes)) return { state: 'torn', offset };
  // No write of this log started here.
  if (isFirstFragment && !isWriteStart(bytes, fragment, nextSequence)) return { state: 'torn', offset };
  return damaged;
}

/**
 * Whether a valid write starts after `from`. The rest of this block is searched at every byte, since a length may be wrong; later blocks
 * fragment by fragment.
 */
function hasLaterWrite(bytes: Buffer, from: number, nextSequence: bigint | undefined): boolean {
  const isWrite = (position: number): boolean => {
    const type = bytes[position + 6];
    return (
      (type === FULL || type === FIRST) && isWriteStart(bytes, position, nextSequence) && typeof fragmentAt(bytes, position) !== 'string'
    );
  };
  const blockEnd = from - (from % BLOCK_BYTES) + BLOCK_BYTES;
  for (let position = from; position < Math.min(blockEnd, bytes.length); position++) if (isWrite(position)) return true;
  for (let block = blockEnd; block < bytes.length; block += BLOCK_BYTES) {
    for (let position = block; position < block + BLOCK_BYTES; ) {
      const fragment = fragmentAt(bytes, position);
      if (typeof fragment === 'string') break;
      if (isWrite(position)) return true;
      position += HEADER_BYTES + fragment.data.length;
    }
  }
  return false;
}

/** The maximum difference between the expected sequence number and one that is accepted. */
const MAX_SEQUENCE_GAP = 1n << 32n;
/** The highest tag of a field in a manifest. */
const MAX_TAG = 9;

/** Whether a write of this file could have started here. */
function isWriteStart(bytes: Buffer, position: number, nextSequence: bigint | undefined): boolean {
  const data = position + HEADER_BYTES;
  if (nextSequence === undefined) {
    const tag = bytes[data] ?? 0;
    return tag > 0 && tag <= MAX_TAG;
  }
  if (data + BATCH_HEADER_BYTES > bytes.length) return false;
  const sequence = bytes.readBigUInt64LE(data);
  return sequence >= nextSequence && sequence < nextSequence + MAX_SEQUENCE_GAP;
}

/** Whether the whole fragment is present but one bit of it, or its length, is wrong. A crash never causes this. */
function hasFlippedBit(bytes: Buffer, position: number): boolean {
  const stored = bytes.readUInt32LE(position);
  const length = bytes.readUInt16LE(position + 4);
  const room = Math.min(bytes.length, position - (position % BLOCK_BYTES) + BLOCK_BYTES) - position - HEADER_BYTES;
  const lengths = [room, ...Array.from({ length: 16 }, (_, bit) => length ^ (1 << bit))];
  const checked = (size: number): Buffer => bytes.subarray(position + 6, position + HEADER_BYTES + size);
  if (lengths.some((size) => size <= room && size > 0 && maskedCrc32c(checked(size)) === stored)) return true;
  return length > 0 && length <= room && isOneBitOff(checked(length), stored);
}

function goesBeyondFile(bytes: Buffer, position: number): boolean {
  const end = position + HEADER_BYTES + bytes.readUInt16LE(position + 4);
  return end > bytes.length && end <= position - (position % BLOCK_BYTES) + BLOCK_BYTES;
}

function hasMissingSector(bytes: Buffer, from: number): boolean {
  for (let start = from; start < bytes.length; ) {
    const end = Math.min(start - (start % SECTOR_BYTES) + SECTOR_BYTES, bytes.length);
    if (isZero(bytes.subarray(start, end))) return true;
    start = end;
  }
  return false;
}

function endsInZeros(bytes: Buffer): boolean {
  return isZero(bytes.subarray(-FILLER_BYTES));
}

function isZero(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte === 0);
}
