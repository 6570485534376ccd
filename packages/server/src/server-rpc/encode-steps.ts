import type { Steps } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import { MAX_DEPTH } from './limits.ts';
import { pack } from './msgpack.ts';

/** About how many bytes are encoded in one step. Longer byte strings are not copied. */
export const STEP_BYTES = 32 * 1024;
/** The estimated cost of a value in addition to its text or bytes. It accounts for the time to encode the value as well as for its head. */
const VALUE_BYTES = 8;
const FIXMAP = 0x80;
const FIXARRAY = 0x90;
const BYTES_32 = 0xc6;
const ARRAY_16 = 0xdc;
const ARRAY_32 = 0xdd;
const MAP_16 = 0xde;
const MAP_32 = 0xdf;

/** Whether encoding the value takes more than one step. It stops reading the value as soon as that is known. */
export function needsSteps(value: unknown, stepBytes = STEP_BYTES): boolean {
  return estimateBytes(value, stepBytes, 0) > stepBytes;
}

/**
 * Encodes a value as msgpack in steps, each of which makes pieces of bounded size. Apart from the size of heads the bytes are those of `pack`.
 * Long byte strings are not copied: they must not change until they are sent, and the rest of the value not until the last step.
 * @throws LictorError `too-large` when the pieces have more than `maxBytes`
 */
export function* encodeSteps(value: unknown, maxBytes: number, stepBytes = STEP_BYTES): Steps<readonly Uint8Array[]> {
  const pieces = new Pieces(maxBytes);
  yield* encodeInto(pieces, value, stepBytes, 0);
  return pieces.all;
}

class Pieces {
  readonly all: Uint8Array[] = [];
  readonly #maxBytes: number;
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  add(piece: Uint8Array): void {
    this.#bytes += piece.length;
    if (this.#bytes > this.#maxBytes) throw new LictorError('too-large', `a value of more than ${this.#maxBytes} bytes`);
    this.all.push(piece);
  }
}

function* encodeInto(pieces: Pieces, value: unknown, stepBytes: number, depth: number): Steps<void> {
  if (depth > MAX_DEPTH) throw new LictorError('invalid-argument', 'a value is nested too deeply');
  if (value instanceof Uint8Array && value.length > stepBytes) {
    pieces.add(head32(BYTES_32, value.length));
    pieces.add(value);
  } else if (Array.isArray(value)) yield* encodeList(pieces, value, stepBytes, depth);
  else if (isPlainObject(value)) yield* encodeMap(pieces, value, stepBytes, depth);
  else pieces.add(pack(value));
  yield;
}

function* encodeList(pieces: Pieces, list: readonly unknown[], stepBytes: number, depth: number): Steps<void> {
  pieces.add(head32(ARRAY_32, list.length));
  let run: unknown[] = [];
  let runBytes = 0;
  // An index loop also visits holes, which are encoded as values.
  for (let position = 0; position < list.length; position++) {
    const item = list[position];
    const bytes = estimateBytes(item, stepBytes, depth);
    if (runBytes + bytes > stepBytes && run.length > 0) {
      pieces.add(withoutHead(pack(run)));
      run = [];
      runBytes = 0;
      yield;
    }
    if (bytes > stepBytes) yield* encodeInto(pieces, item, stepBytes, depth + 1);
    else {
      run.push(item);
      runBytes += bytes;
    }
  }
  if (run.length > 0) pieces.add(withoutHead(pack(run)));
}

function* encodeMap(pieces: Pieces, map: Readonly<Record<string, unknown>>, stepBytes: number, depth: number): Steps<void> {
  // A name in the catalog can be `__proto__`, and a caller that reads that key ends the stream with all its calls.
  const keys = Object.keys(map).filter((key) => map[key] !== undefined && key !== '__proto__');
  pieces.add(head32(MAP_32, keys.length));
  let run: Record<string, unknown> = {};
  let runBytes = 0;
  const flush = (): void => {
    if (runBytes > 0) pieces.add(withoutHead(pack(run)));
    run = {};
    runBytes = 0;
  };
  for (const key of keys) {
    const value = map[key];
    const bytes = VALUE_BYTES + key.length + estimateBytes(value, stepBytes, depth);
    if (runBytes + bytes > stepBytes) {
      flush();
      yield;
    }
    if (bytes > stepBytes) {
      flush();
      pieces.add(pack(key));
      yield* encodeInto(pieces, value, stepBytes, depth + 1);
    } else {
      run[key] = value;
      runBytes += bytes;
    }
  }
  flush();
}

/** Estimates the cost of a value; it stops as soon as the cost is more than `enough`. */
function estimateBytes(value: unknown, enough: number, depth: number): number {
  if (typeof value === 'string') return VALUE_BYTES + value.length;
  if (typeof value !== 'object' || value === null) return VALUE_BYTES;
  if (value instanceof Uint8Array) return VALUE_BYTES + value.length;
  let bytes = VALUE_BYTES;
  if (depth > MAX_DEPTH) return bytes;
  if (Array.isArray(value)) {
    for (let position = 0; position < value.length && bytes <= enough; position++)
      bytes += estimateBytes(value[position], enough - bytes, depth + 1);
  } else if (isPlainObject(value)) {
    for (const key in value) {
      // Only `encodeMap` leaves this key out.
      if (key === '__proto__') return Infinity;
      bytes += key.length + estimateBytes(value[key], enough - bytes, depth + 1);
      if (bytes > enough) return bytes;
    }
  }
  return bytes;
}

/** Instances of classes are not plain: msgpackr encodes them as a whole. */
function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

function head32(type: number, length: number): Uint8Array {
  const head = Buffer.of(type, 0, 0, 0, 0);
  head.writeUInt32BE(length, 1);
  return head;
}

/** The elements of an encoded list or map, without its head. The value fits into a step, so its length takes at most two bytes. */
function withoutHead(packed: Buffer): Uint8Array {
  const type = packed[0] ?? 0;
  if (type >= FIXMAP && type < FIXARRAY + 0x10) return packed.subarray(1);
  if (type === ARRAY_16 || type === MAP_16) return packed.subarray(3);
  throw new LictorError('internal', `unexpected msgpack type 0x${type.toString(16)}`);
}
