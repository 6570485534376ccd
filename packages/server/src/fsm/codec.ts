import { hasAt, isObject } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import { decodeMsgpack, decodeMsgpackInPlace, encodeMsgpack, encodeMsgpackTemporarily } from '../msgpack/codec.ts';
import { checkMsgpack, MAX_ENTRY_BYTES } from '../msgpack/measure.ts';
import { RESTORE_CHUNK } from './commands/restore.ts';
import type { Command } from './command.ts';

/** Short entries share slabs of this size, because a buffer of its own costs more than encoding a command. */
const SLAB_BYTES = 32 * 1024;
const MAX_SHARED_BYTES = SLAB_BYTES / 8;
const CHUNK_PREFIX = commandPrefix(RESTORE_CHUNK);

let slab = Buffer.alloc(0);
let slabUsedBytes = 0;

/** @throws LictorError `too-large` */
export function encodeCommand(command: Command): Uint8Array {
  const bytes = encodeMsgpackTemporarily(command);
  if (bytes.length > MAX_ENTRY_BYTES) {
    throw new LictorError('too-large', `command of ${bytes.length} bytes exceeds the limit of ${MAX_ENTRY_BYTES}`);
  }
  const entry = allocateEntry(bytes.length);
  entry.set(bytes);
  return entry;
}

/**
 * msgpackr's buffers and Node's pool are shared by the whole process, and a log entry lives long enough to keep all of such a buffer in memory.
 * A slab holds only entries, which leave the log in the order in which they came.
 */
function allocateEntry(length: number): Buffer {
  if (length > MAX_SHARED_BYTES) return Buffer.allocUnsafeSlow(length);
  if (slabUsedBytes + length > slab.length) {
    slab = Buffer.allocUnsafeSlow(SLAB_BYTES);
    slabUsedBytes = 0;
  }
  slabUsedBytes += length;
  return slab.subarray(slabUsedBytes - length, slabUsedBytes);
}

/** @throws LictorError `internal` when the bytes are not a command */
export function decodeCommand(bytes: Uint8Array): Command {
  if (bytes.length > MAX_ENTRY_BYTES) throw malformed('too large');
  const fault = checkMsgpack(bytes);
  if (fault !== undefined) throw malformed(fault);
  // The chunks of a restore add up to a whole state, which must not be in memory once more.
  const value = hasAt(bytes, 0, CHUNK_PREFIX) ? decodeMsgpackInPlace(bytes) : decodeMsgpack(bytes);
  if (!isCommand(value)) throw malformed('not a command');
  return value;
}

/** The first bytes of every encoded command of this type, whose first field is `type`. */
export function commandPrefix(type: string): Buffer {
  const bytes = Buffer.from(encodeMsgpack({ type, version: 1, timeMs: 0, body: 0 }));
  return bytes.subarray(0, bytes.indexOf(type) + type.length);
}

function isCommand(value: unknown): value is Command {
  if (!isObject(value)) return false;
  const { type, version, timeMs, body } = value;
  return typeof type === 'string' && Number.isSafeInteger(version) && typeof timeMs === 'number' && body !== undefined;
}

function malformed(why: string): LictorError {
  return new LictorError('internal', `malformed log entry: ${why}`);
}
