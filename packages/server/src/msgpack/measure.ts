import { type MsgpackHead, readHead } from './walk.ts';

/**
 * Limits for a log entry. They are checked on the bytes before decoding, because hostile input can crash a msgpack decoder
 * (CVE-2023-52079).
 */
export const MAX_ENTRY_BYTES = 2 * 1024 * 1024;
/** The deepest nesting of containers. Config entries and filters need about a dozen levels. */
export const MAX_ENTRY_DEPTH = 64;
/**
 * The number of values in one entry, containers and their elements included. It bounds the decoding work, which the size in bytes does not.
 */
export const MAX_ENTRY_VALUES = 500_000;

const FIXEXT_1 = 0xd4;
const PROTO_KEY = Buffer.from('__proto__');

/** Returns why the bytes are not exactly one msgpack value of the types that Lictor writes, or undefined when they are. */
export function checkMsgpack(bytes: Uint8Array, maxValues = MAX_ENTRY_VALUES, maxDepth = MAX_ENTRY_DEPTH): string | undefined {
  const end = measureMsgpack(bytes, 0, maxValues, undefined, maxDepth);
  if (typeof end === 'string') return end;
  return end === bytes.length ? undefined : 'bytes after the value';
}

/** A running total of the values that `measureMsgpack` has passed. */
export interface ValueCount {
  values: number;
}

/** Returns the end of the msgpack value at `start` without decoding it, or a string that says why it is rejected. */
export function measureMsgpack(
  bytes: Uint8Array,
  start: number,
  maxValues = MAX_ENTRY_VALUES,
  count?: ValueCount,
  maxDepth = MAX_ENTRY_DEPTH,
): number | string {
  /** The number of values still expected at each open level. Keys of a map count as well, so an even number means that a key follows. */
  const pending: number[] = [];
  const isMap: boolean[] = [];
  let position = start;
  let values = 0;
  do {
    if (position >= bytes.length) return 'truncated';
    if (++values > maxValues) return 'too many values';
    const level = pending.length - 1;
    const left = pending[level] ?? 0;
    const isKey = isMap[level] === true && (left & 1) === 0;
    if (level >= 0) pending[level] = left - 1;
    const head = readAllowedHead(bytes, position);
    if (typeof head === 'string') return head;
    if (head.end > bytes.length) return 'truncated';
    if (isKey) {
      if (head.kind !== 'string') return 'a map key is not a string';
      if (isProtoKey(bytes, head.start, head.end)) return 'the key __proto__ is refused';
    }
    position = head.end;
    if (head.children > 0) {
      if (pending.length >= maxDepth) return 'nested too deeply';
      if (head.children > bytes.length - position) return 'truncated';
      pending.push(head.children);
      isMap.push(head.kind === 'map');
    }
    while (pending.at(-1) === 0) {
      pending.pop();
      isMap.pop();
    }
  } while (pending.length > 0);
  if (count !== undefined) count.values += values;
  return position;
}

/** Reads the head at `at` if it has a type that Lictor writes. Otherwise it returns a string that says why the value is rejected. */
export function readAllowedHead(bytes: Uint8Array, at: number): MsgpackHead | string {
  const head = readHead(bytes, at);
  if (head === undefined) return 'truncated';
  if (head.kind !== 'extension' && head.kind !== 'invalid') return head;
  // msgpackr writes `undefined` as fixext 1 of type 0. Every other extension is rejected.
  if (bytes[at] === FIXEXT_1 && head.end > bytes.length) return 'truncated';
  if (bytes[at] === FIXEXT_1 && bytes[at + 1] === 0 && bytes[at + 2] === 0) return head;
  return `type 0x${bytes[at]?.toString(16)} is refused`;
}

function isProtoKey(bytes: Uint8Array, start: number, end: number): boolean {
  if (end - start !== PROTO_KEY.length) return false;
  return PROTO_KEY.every((byte, offset) => bytes[start + offset] === byte);
}
