import { decodeMsgpack } from '../../msgpack/codec.ts';
import { measureMsgpack } from '../../msgpack/measure.ts';
import { readHead, skipMsgpack } from '../../msgpack/walk.ts';
import { MAX_RECORD_VALUES } from './format.ts';

export type DecodedRecord = Readonly<Record<string, unknown>>;

/** A field of the previous record, and where its key and value lie in the piece. */
interface Field {
  readonly name: string;
  value: unknown;
  start: number;
  keyBytes: number;
  end: number;
}

/** Byte strings up to this size share slabs. A buffer of its own costs more than such a value, and every collection has to visit it. */
const MAX_SHARED_BYTES = 1024;
const SLAB_BYTES = 16 * 1024;

const LAST_FIXINT = 0x7f;
const UINT_8 = 0xcc;
const UINT_32 = 0xce;
const FIRST_NON_ASCII = 0x80;

/**
 * Decodes the records of a snapshot as `measureMsgpack` and `decodeMsgpack` would, and makes use of how alike neighbouring rows are.
 *
 * 1. A field with the same bytes as in the previous record is not decoded. Both records get the same value, since rows are immutable. This
 *    saves most of the time, and the memory of repeated names, tags and empty settings.
 * 2. A record that differs from the previous one only in numbers, texts and byte strings is as valid as that one. Any other is measured
 *    before a key or a container of it is decoded.
 */
export class RecordReader {
  /** The position after the last record that `read` has returned. */
  end = 0;
  #bytes: Buffer = Buffer.alloc(0);
  #view = new DataView(this.#bytes.buffer);
  #fields: Field[] = [];
  #slab = Buffer.alloc(0);
  #slabUsed = 0;
  #isShared = false;

  /** Continues with another piece, which begins with a record. With `isShared`, long byte strings are views of it instead of copies. */
  open(bytes: Buffer, isShared = false): void {
    this.#isShared = isShared;
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#fields = [];
    this.end = 0;
  }

  /** Returns the map at `start`, or a string that says why it is rejected. After `truncated`, only `open` may follow. */
  read(start: number): DecodedRecord | string {
    const head = readHead(this.#bytes, start);
    if (head?.kind !== 'map') return this.#faultAt(start) ?? 'a record is not a map';
    const count = head.children / 2;
    const record: Record<string, unknown> = {};
    let isMeasured = false;
    let position = head.end;
    for (let place = 0; place < count; place++) {
      let field = this.#fields[place];
      const equalBytes = field === undefined ? 0 : this.#countEqual(field, position);
      if (field !== undefined && equalBytes === field.end - field.start) {
        field.start = position;
        field.end = position + equalBytes;
      } else if (field === undefined || equalBytes < field.keyBytes || !this.#readLeaf(field, position)) {
        const fault = isMeasured ? undefined : this.#faultAt(start);
        if (fault !== undefined) return fault;
        isMeasured = true;
        field = this.#readField(position, field !== undefined && equalBytes >= field.keyBytes ? field.name : undefined);
        this.#fields[place] = field;
      }
      record[field.name] = field.value;
      position = field.end;
    }
    // Fields of earlier records must not add up to a record that exceeds the limits.
    if (this.#fields.length > count) this.#fields.length = count;
    this.end = position;
    return record;
  }

  #faultAt(start: number): string | undefined {
    const end = measureMsgpack(this.#bytes, start, MAX_RECORD_VALUES);
    return typeof end === 'string' ? end : undefined;
  }

  /** Returns how many of the field's bytes are repeated at `position`. */
  #countEqual({ start, end }: Field, position: number): number {
    const bytes = this.#bytes;
    const view = this.#view;
    const limit = Math.min(end - start, bytes.length - position);
    let count = 0;
    while (count + 4 <= limit && view.getInt32(start + count, true) === view.getInt32(position + count, true)) count += 4;
    while (count < limit && bytes[start + count] === bytes[position + count]) count++;
    return count;
  }

  /** Updates the field whose key is at `position` if its value is a complete natural number, ASCII text or byte string. */
  #readLeaf(field: Field, position: number): boolean {
    const bytes = this.#bytes;
    const at = position + field.keyBytes;
    const head = readHead(bytes, at);
    if (head === undefined || head.end > bytes.length) return false;
    const { kind, start, end } = head;
    const type = bytes[at] ?? 0;
    if (kind === 'binary') field.value = this.#copy(start, end);
    else if (kind === 'string' && this.#isAscii(start, end)) field.value = bytes.toString('latin1', start, end);
    else if (type >= UINT_8 && type <= UINT_32) field.value = bytes.readUIntBE(start, end - start);
    else if (type <= LAST_FIXINT) field.value = type;
    else return false;
    field.start = position;
    field.end = end;
    return true;
  }

  /** Decodes any field of a record that has been measured. */
  #readField(start: number, knownName: string | undefined): Field {
    const bytes = this.#bytes;
    const keyEnd = skipMsgpack(bytes, start) ?? start;
    const end = skipMsgpack(bytes, keyEnd) ?? keyEnd;
    const name = knownName ?? (decodeMsgpack(bytes.subarray(start, keyEnd)) as string);
    const head = readHead(bytes, keyEnd);
    const value = head?.kind === 'binary' ? this.#copy(head.start, head.end) : decodeMsgpack(bytes.subarray(keyEnd, end));
    return { name, value, start, keyBytes: keyEnd - start, end };
  }

  #isAscii(start: number, end: number): boolean {
    const bytes = this.#bytes;
    for (let at = start; at < end; at++) if ((bytes[at] ?? 0) >= FIRST_NON_ASCII) return false;
    return true;
  }

  /** A slab stays in memory while one of its values does, so slabs never hold more than the snapshot's values did. */
  #copy(start: number, end: number): Buffer {
    const length = end - start;
    if (length > MAX_SHARED_BYTES) {
      if (this.#isShared) return this.#bytes.subarray(start, end);
      const own = Buffer.allocUnsafeSlow(length);
      this.#bytes.copy(own, 0, start, end);
      return own;
    }
    if (this.#slabUsed + length > this.#slab.length) {
      this.#slab = Buffer.alloc(SLAB_BYTES);
      this.#slabUsed = 0;
    }
    const at = this.#slabUsed;
    this.#slabUsed += this.#bytes.copy(this.#slab, at, start, end);
    return this.#slab.subarray(at, this.#slabUsed);
  }
}
