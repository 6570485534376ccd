import { compactBytes, hasAt } from '@lictor/base';
import { encodeMsgpack } from '../msgpack/codec.ts';
import { readHead } from '../msgpack/walk.ts';
import { KV_APPLY } from './commands/kv.ts';
import type { Command } from './types.ts';

const NIL = 0xc0;
const FLOAT_64 = 0xcb;
const UINT_8 = 0xcc;
const UINT_32 = 0xce;
/** The first byte that is neither a number of its own in msgpack nor a character of ASCII. */
const HIGH_BIT = 0x80;

/** The bytes before each of the seven values of a KV command. They are cut from an encoded command whose values are all nil. */
const BEFORE_VALUES = splitAtNil(
  encodeMsgpack({
    type: KV_APPLY,
    version: 1,
    timeMs: null,
    body: { operation: null, entry: { Key: null, Value: null, Flags: null, Session: null, ModifyIndex: null } },
  }),
);

/**
 * Decodes the usual form of the most frequent command, which every server does for every write. The result is exactly that of the general
 * decoder, so the state never depends on which of the two has read an entry. Returns undefined for all other bytes.
 */
export function maybeDecodeKvCommand(bytes: Uint8Array): Command | undefined {
  if (!Buffer.isBuffer(bytes)) return undefined;
  const values = new ValueReader(bytes);
  const timeMs = values.number();
  if (!values.isUsual) return undefined;
  const operation = values.text();
  const entry = { Key: values.text(), Value: values.bytes(), Flags: values.number(), Session: values.text(), ModifyIndex: values.number() };
  return values.isComplete ? { type: KV_APPLY, version: 1, timeMs, body: { operation, entry } } : undefined;
}

/** Reads the values in order. After anything unusual, `isUsual` is false and the results mean nothing. */
class ValueReader {
  isUsual = true;
  readonly #bytes: Buffer;
  #valuesRead = 0;
  /** The type byte and the payload of the last value. */
  #type = NIL;
  #start = 0;
  #end = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get isComplete(): boolean {
    return this.isUsual && this.#end === this.#bytes.length;
  }

  number(): number {
    if (!this.#next('scalar')) return 0;
    const type = this.#type;
    if (type < HIGH_BIT) return type;
    if (type === FLOAT_64) return this.#bytes.readDoubleBE(this.#start);
    if (type >= UINT_8 && type <= UINT_32) return this.#bytes.readUIntBE(this.#start, this.#end - this.#start);
    this.isUsual = false;
    return 0;
  }

  /** Reads only ASCII, because decoders differ in what they make of invalid UTF-8. */
  text(): string {
    if (!this.#next('string')) return '';
    for (let at = this.#start; at < this.#end; at++) if ((this.#bytes[at] ?? 0) >= HIGH_BIT) this.isUsual = false;
    return this.#bytes.toString('latin1', this.#start, this.#end);
  }

  /** The state outlives the log entry, and shares its memory only when the value is most of it. */
  bytes(): Uint8Array | undefined {
    return this.#next('binary') ? compactBytes(this.#bytes.subarray(this.#start, this.#end)) : undefined;
  }

  #next(kind: 'scalar' | 'string' | 'binary'): boolean {
    const bytes = this.#bytes;
    const before = BEFORE_VALUES[this.#valuesRead++];
    const at = this.#end + (before?.length ?? 0);
    const head = this.isUsual && before !== undefined && hasAt(bytes, this.#end, before) ? readHead(bytes, at) : undefined;
    this.isUsual = head?.kind === kind && head.end <= bytes.length;
    if (head === undefined) return false;
    this.#type = bytes[at] ?? NIL;
    this.#start = head.start;
    this.#end = head.end;
    return this.isUsual;
  }
}

function splitAtNil(bytes: Uint8Array): readonly Uint8Array[] {
  const pieces: Uint8Array[] = [];
  for (let start = 0, end = bytes.indexOf(NIL); end >= 0; start = end + 1, end = bytes.indexOf(NIL, start)) {
    pieces.push(Uint8Array.from(bytes.subarray(start, end)));
  }
  return pieces;
}
