import { MAX_RECORD_VALUES } from '../../fsm/snapshot/format.ts';
import { type MsgpackHead, type MsgpackKind, readHead } from '../../msgpack/walk.ts';

/** The piece ends within a value, so the record has to be read again when more bytes have arrived. */
export class Truncated extends Error {}

const NIL = 0xc0;
const FALSE = 0xc2;
const TRUE = 0xc3;
const FLOAT_32 = 0xca;
const FLOAT_64 = 0xcb;
const UINT_32 = 0xce;
const UINT_64 = 0xcf;
const INT_64 = 0xd3;
const LAST_FIXINT = 0x7f;
const FIRST_NEGATIVE_FIXINT = 0xe0;

const KIND_NAMES: Readonly<Record<MsgpackKind, string>> = {
  scalar: 'a number or a boolean',
  string: 'a text',
  binary: 'a text',
  extension: 'an extension of msgpack',
  list: 'a list',
  map: 'a map',
  invalid: 'a byte that is not msgpack',
};

/**
 * Reads the values in one piece of Consul's state in order. Consul writes the first version of msgpack, which has one type for texts and
 * bytes, so only the caller knows which of them a value is. Errors never quote a value, which may be a secret.
 */
export class Cursor {
  /** The position of the next value. */
  at = 0;
  /** Counts the pieces. Positions are valid only in the piece in which they were taken. */
  piece = 0;
  #bytes: Buffer = Buffer.alloc(0);
  #view = new DataView(this.#bytes.buffer);
  #values = 0;

  open(bytes: Buffer): void {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.at = 0;
    this.piece++;
  }

  /** Begins a record, which may have as many values as one of Lictor's. */
  begin(at: number): void {
    this.at = at;
    this.#values = 0;
  }

  get kind(): MsgpackKind {
    const kind = readHead(this.#bytes, this.at)?.kind;
    if (kind === undefined) throw new Truncated();
    return kind === 'binary' ? 'string' : kind;
  }

  /** Passes the next value if it is nil. */
  takeNil(): boolean {
    if (this.#bytes[this.at] !== NIL) return false;
    this.at++;
    return true;
  }

  /** Passes the next bytes if they equal those from `start` to `end`. */
  takeRepeated(start: number, end: number): boolean {
    const { at } = this;
    const length = end - start;
    if (at + length > this.#bytes.length) return false;
    let same = 0;
    while (same + 4 <= length && this.#view.getInt32(start + same, true) === this.#view.getInt32(at + same, true)) same += 4;
    while (same < length && this.#bytes[start + same] === this.#bytes[at + same]) same++;
    if (same === length) this.at += length;
    return same === length;
  }

  /** Returns the number of elements that follow. */
  listLength(): number {
    return this.#take('list').children;
  }

  /** Returns the number of pairs that follow. */
  mapSize(): number {
    return this.#take('map').children / 2;
  }

  text(): string {
    const { start, end } = this.#take('string');
    return this.#bytes.toString('utf8', start, end);
  }

  /** Returns a view of the piece, which a caller that keeps the bytes has to copy. */
  bytes(): Buffer {
    const { start, end } = this.#take('string');
    return this.#bytes.subarray(start, end);
  }

  /** Reads from a byte string that contains msgpack, as Go writes a type that encodes itself. */
  within<T>(read: () => T): T {
    const { start, end } = this.#take('string');
    this.at = start;
    const value = read();
    if (this.at !== end) throw new Error('an embedded value does not have the stated length');
    return value;
  }

  /** An integer is a bigint where a number would not be exact. */
  scalar(): number | bigint | boolean | null {
    const type = this.#bytes[this.at] ?? NIL;
    const { start, end } = this.#take('scalar');
    if (type <= LAST_FIXINT) return type;
    if (type >= FIRST_NEGATIVE_FIXINT) return type - 256;
    switch (type) {
      case NIL:
        return null;
      case FALSE:
      case TRUE:
        return type === TRUE;
      case FLOAT_32:
        return shortestFloat32(this.#view.getFloat32(start));
      case FLOAT_64:
        return this.#view.getFloat64(start);
      case UINT_64:
        return narrow(this.#view.getBigUint64(start));
      case INT_64:
        return narrow(this.#view.getBigInt64(start));
      default:
        return type <= UINT_32 ? this.#bytes.readUIntBE(start, end - start) : this.#bytes.readIntBE(start, end - start);
    }
  }

  #take(expected: MsgpackKind): MsgpackHead {
    const head = readHead(this.#bytes, this.at);
    if (head === undefined) throw new Truncated();
    const kind = head.kind === 'binary' ? 'string' : head.kind;
    if (kind !== expected) throw new Error(`expected ${KIND_NAMES[expected]}, found ${KIND_NAMES[kind]}`);
    if (head.end + head.children > this.#bytes.length) throw new Truncated();
    this.#values += head.children;
    if (this.#values > MAX_RECORD_VALUES) throw new Error('too many values');
    this.at = head.end;
    return head;
  }
}

function narrow(integer: bigint): number | bigint {
  return Number.isSafeInteger(Number(integer)) ? Number(integer) : integer;
}

/** Returns the shortest decimal that stands for a float32, as Go prints it: a weight of 33.3 must not become 33.29999923706055. */
function shortestFloat32(value: number): number {
  for (let digits = 1; digits <= 9; digits++) {
    const rounded = Number(value.toPrecision(digits));
    if (Math.fround(rounded) === value) return rounded;
  }
  return value;
}
