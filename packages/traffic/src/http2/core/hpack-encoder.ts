import type { HeaderList } from '../../http/headers.ts';
import { FIELD_OVERHEAD_BYTES, MAX_CODED_BYTES } from './field-size.ts';
import {
  DynamicTable,
  HUFFMAN,
  INDEXED,
  INDEXED_MAX,
  INDEXING,
  INDEXING_MAX,
  LENGTH_MAX,
  LITERAL_MAX,
  NEVER_INDEXED,
  NOT_INDEXED,
  SIZE_UPDATE,
  SIZE_UPDATE_MAX,
  STATIC_TABLE,
  TABLE_BYTES,
} from './header-table.ts';
import { encodeHuffman } from './huffman.ts';

/** Callers share a connection, so one could test guesses at another's secret by the size of its own blocks (RFC 7541, section 7.1). */
const SECRET = new Set(['authorization', 'proxy-authorization']);
const MAX_GUESSABLE_COOKIE_BYTES = 20;
/** The values of these fields seldom repeat, and would only push others out of the table. */
const CHANGING = new Set(
  `:path age content-length etag if-modified-since if-none-match location set-cookie
  grpc-timeout traceparent x-b3-parentspanid x-b3-spanid x-b3-traceid x-request-id`.split(/\s+/),
);
/** A field may take at most this share of the table. */
const MAX_TABLE_SHARE = 0.75;

/** The indexes of the static table, by name and value. */
const STATIC_INDEXES = new Map<string, { readonly first: number; readonly byValue: Map<string, number> }>();
for (const [position, [name, value = '']] of STATIC_TABLE.entries()) {
  const indexes = STATIC_INDEXES.get(name) ?? { first: position + 1, byValue: new Map<string, number>() };
  STATIC_INDEXES.set(name, indexes);
  indexes.byValue.set(value, position + 1);
}

interface Entry {
  readonly name: string;
  readonly value: string;
  readonly size: number;
}

/** Encodes the header blocks of one connection (RFC 7541). Blocks must be sent in the order in which they were encoded. */
export class HpackEncoder {
  readonly #table = new DynamicTable<Entry>((entry) => this.#forget(entry));
  /** For each name and value in the table, how many entries were added before it. */
  readonly #serials = new Map<string, Map<string, number>>();
  #added = 0;
  /** The smallest size that the table has had since the last block, if its size has changed (section 4.2). */
  #smallestCapacity: number | undefined;

  /** Follows the peer's SETTINGS_HEADER_TABLE_SIZE. */
  limitTable(bytes: number): void {
    const capacity = Math.min(bytes, TABLE_BYTES);
    if (capacity === this.#table.capacity) return;
    this.#smallestCapacity = Math.min(capacity, this.#smallestCapacity ?? capacity);
    this.#table.resize(capacity);
  }

  /** Returns the block as latin1. */
  encode(fields: HeaderList): string {
    let block = this.#takeSizeUpdates();
    for (let at = 0; at < fields.length; at += 2) block += this.#field(fields[at] ?? '', fields[at + 1] ?? '');
    return block;
  }

  #takeSizeUpdates(): string {
    const smallest = this.#smallestCapacity;
    if (smallest === undefined) return '';
    this.#smallestCapacity = undefined;
    const { capacity } = this.#table;
    return (smallest < capacity ? integer(SIZE_UPDATE, SIZE_UPDATE_MAX, smallest) : '') + integer(SIZE_UPDATE, SIZE_UPDATE_MAX, capacity);
  }

  #field(name: string, value: string): string {
    const serial = this.#serials.get(name)?.get(value);
    if (serial !== undefined) return integer(INDEXED, INDEXED_MAX, STATIC_TABLE.length + this.#added - serial);
    const indexes = STATIC_INDEXES.get(name);
    const index = indexes?.byValue.get(value);
    if (index !== undefined) return integer(INDEXED, INDEXED_MAX, index);

    const nameIndex = indexes?.first ?? 0;
    const strings = nameIndex === 0 ? string(name) + string(value) : string(value);
    const isSecret = SECRET.has(name) || (name === 'cookie' && value.length < MAX_GUESSABLE_COOKIE_BYTES);
    if (isSecret) return integer(NEVER_INDEXED, LITERAL_MAX, nameIndex) + strings;
    const size = name.length + value.length + FIELD_OVERHEAD_BYTES;
    if (CHANGING.has(name) || size > this.#table.capacity * MAX_TABLE_SHARE) return integer(NOT_INDEXED, LITERAL_MAX, nameIndex) + strings;
    this.#remember({ name: detached(name), value: detached(value), size });
    return integer(INDEXING, INDEXING_MAX, nameIndex) + strings;
  }

  #remember(entry: Entry): void {
    this.#table.add(entry);
    const serials = this.#serials.get(entry.name) ?? new Map<string, number>();
    this.#serials.set(entry.name, serials.set(entry.value, this.#added++));
  }

  #forget({ name, value }: Entry): void {
    const serials = this.#serials.get(name);
    serials?.delete(value);
    if (serials?.size === 0) this.#serials.delete(name);
  }
}

/** Encodes an integer whose first byte begins with `pattern` and holds at most `prefixMax` (section 5.1). */
function integer(pattern: number, prefixMax: number, value: number): string {
  if (value < prefixMax) return String.fromCharCode(pattern | value);
  let bytes = String.fromCharCode(pattern | prefixMax);
  let rest = value - prefixMax;
  for (; rest >= 0x80; rest >>= 7) bytes += String.fromCharCode(0x80 | (rest & 0x7f));
  return bytes + String.fromCharCode(rest);
}

/** Huffman's code saves a quarter of the bytes, and costs time at both ends. It is used only for what peers would otherwise refuse. */
function string(text: string): string {
  if (text.length <= MAX_CODED_BYTES) return integer(0, LENGTH_MAX, text.length) + text;
  const coded = encodeHuffman(text);
  return integer(HUFFMAN, LENGTH_MAX, coded.length) + coded;
}

/** Copies a string, because a slice of an HTTP/1 head would keep that whole head in memory. */
function detached(text: string): string {
  return Buffer.from(text, 'latin1').toString('latin1');
}
