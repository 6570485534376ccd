import { createField, type Field } from './field.ts';
import { MAX_BLOCK_BYTES, MAX_FIELDS } from './field-size.ts';
import { COMPRESSION_ERROR, ConnectionError, ENHANCE_YOUR_CALM } from './frame.ts';
import {
  DynamicTable,
  HUFFMAN,
  INDEXED,
  INDEXED_MAX,
  INDEXING,
  INDEXING_MAX,
  LENGTH_MAX,
  LITERAL_MAX,
  SIZE_UPDATE,
  SIZE_UPDATE_MAX,
  STATIC_TABLE,
  TABLE_BYTES,
} from './header-table.ts';
import { decodeHuffman } from './huffman.ts';

/** A block that is too large is decoded to its end, because it changes the table. Beyond this size that work is refused too. */
const MAX_DECODED_BYTES = 4 * MAX_BLOCK_BYTES;
/** An integer may have three further bytes, which is more than any index or length that is valid. */
const MAX_INTEGER_SHIFT = 14;

let staticFields: readonly Field[] | undefined;

/** Decodes the header blocks of one connection (RFC 7541). The table keeps whole fields, so a repeated one costs no string and no check. */
export class HpackDecoder {
  /** The size of the last block, as RFC 9113, section 6.5.2 counts it. */
  decodedBytes = 0;
  readonly #static = (staticFields ??= STATIC_TABLE.map(([name, value = '']) => createField(name, value)));
  readonly #dynamic = new DynamicTable<Field>();
  #at = 0;
  #end = 0;

  /** Returns the fields of a block, or undefined when they are too many or too large. @throws ConnectionError */
  decode(input: Buffer, start: number, end: number): Field[] | undefined {
    this.#at = start;
    this.#end = end;
    const fields: Field[] = [];
    let bytes = 0;
    while (this.#at < end) {
      const first = input[this.#at]!;
      if (first >= SIZE_UPDATE && first < INDEXING) {
        this.#resize(this.#integer(input, SIZE_UPDATE_MAX), fields.length === 0);
        continue;
      }
      const field = first >= INDEXED ? this.#entry(this.#integer(input, INDEXED_MAX)) : this.#literal(input, first >= INDEXING);
      fields.push(field);
      bytes += field.size;
      if (bytes > MAX_DECODED_BYTES) throw new ConnectionError(ENHANCE_YOUR_CALM, 'a header block is too large');
    }
    this.decodedBytes = bytes;
    return bytes > MAX_BLOCK_BYTES || fields.length > MAX_FIELDS ? undefined : fields;
  }

  #resize(capacity: number, isAtStart: boolean): void {
    if (!isAtStart || capacity > TABLE_BYTES) throw new ConnectionError(COMPRESSION_ERROR, 'invalid change of the table size');
    this.#dynamic.resize(capacity);
  }

  #entry(index: number): Field {
    const field = index <= this.#static.length ? this.#static[index - 1] : this.#dynamic.get(index - 1 - this.#static.length);
    if (field === undefined) throw new ConnectionError(COMPRESSION_ERROR, 'an index is not in the table');
    return field;
  }

  #literal(input: Buffer, entersTable: boolean): Field {
    const index = this.#integer(input, entersTable ? INDEXING_MAX : LITERAL_MAX);
    const name = index === 0 ? this.#string(input) : this.#entry(index).name;
    const field = createField(name, this.#string(input));
    if (entersTable) this.#dynamic.add(field);
    return field;
  }

  #string(input: Buffer): string {
    const first = this.#at;
    const length = this.#integer(input, LENGTH_MAX);
    const start = this.#at;
    this.#at += length;
    if (this.#at > this.#end) throw truncated();
    return input[first]! >= HUFFMAN ? decodeHuffman(input, start, this.#at) : input.toString('latin1', start, this.#at);
  }

  /** Reads an integer whose first byte holds at most `prefixMax` (section 5.1). */
  #integer(input: Buffer, prefixMax: number): number {
    if (this.#at >= this.#end) throw truncated();
    let value = input[this.#at++]! & prefixMax;
    if (value < prefixMax) return value;
    for (let shift = 0; shift <= MAX_INTEGER_SHIFT; shift += 7) {
      if (this.#at >= this.#end) throw truncated();
      const byte = input[this.#at++]!;
      value += (byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    throw new ConnectionError(COMPRESSION_ERROR, 'an integer is too large');
  }
}

function truncated(): ConnectionError {
  return new ConnectionError(COMPRESSION_ERROR, 'a header block ends within a field');
}
