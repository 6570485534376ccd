import { isObject } from '@lictor/base';
import { LictorError } from '@lictor/protocol';
import { decodeMsgpack, encodeMsgpack } from '../msgpack/codec.ts';
import { checkMsgpack, MAX_ENTRY_BYTES } from '../msgpack/measure.ts';
import type { Command } from './types.ts';

/** @throws LictorError `too-large` */
export function encodeCommand(command: Command): Uint8Array {
  const bytes = encodeMsgpack(command);
  if (bytes.length > MAX_ENTRY_BYTES) {
    throw new LictorError('too-large', `command of ${bytes.length} bytes exceeds the limit of ${MAX_ENTRY_BYTES}`);
  }
  // msgpackr encodes into buffers that the whole process shares, and Buffer.from would copy into Node's shared pool. A log entry lives long
  // and would keep the whole shared buffer in memory, so it gets a buffer of its own.
  const own = Buffer.allocUnsafeSlow(bytes.length);
  own.set(bytes);
  return own;
}

/** @throws LictorError `internal` when the bytes are not a command */
export function decodeCommand(bytes: Uint8Array): Command {
  if (bytes.length > MAX_ENTRY_BYTES) throw malformed('too large');
  const fault = checkMsgpack(bytes);
  if (fault !== undefined) throw malformed(fault);
  const value = decodeMsgpack(bytes);
  if (!isCommand(value)) throw malformed('not a command');
  return value;
}

function isCommand(value: unknown): value is Command {
  if (!isObject(value)) return false;
  const { type, version, timeMs, body } = value;
  return typeof type === 'string' && Number.isSafeInteger(version) && typeof timeMs === 'number' && body !== undefined;
}

function malformed(why: string): LictorError {
  return new LictorError('internal', `malformed log entry: ${why}`);
}
