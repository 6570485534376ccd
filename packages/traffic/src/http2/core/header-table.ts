/** The size of a dynamic table until a setting changes it. We never ask for another size, and never use a larger one. */
export const TABLE_BYTES = 4096;

/** RFC 7541, appendix A. The first entry has the index 1, and the dynamic table follows the last. */
export const STATIC_TABLE: readonly (readonly [name: string, value?: string])[] = [
  [':authority'],
  [':method', 'GET'],
  [':method', 'POST'],
  [':path', '/'],
  [':path', '/index.html'],
  [':scheme', 'http'],
  [':scheme', 'https'],
  [':status', '200'],
  [':status', '204'],
  [':status', '206'],
  [':status', '304'],
  [':status', '400'],
  [':status', '404'],
  [':status', '500'],
  ['accept-charset'],
  ['accept-encoding', 'gzip, deflate'],
  ['accept-language'],
  ['accept-ranges'],
  ['accept'],
  ['access-control-allow-origin'],
  ['age'],
  ['allow'],
  ['authorization'],
  ['cache-control'],
  ['content-disposition'],
  ['content-encoding'],
  ['content-language'],
  ['content-length'],
  ['content-location'],
  ['content-range'],
  ['content-type'],
  ['cookie'],
  ['date'],
  ['etag'],
  ['expect'],
  ['expires'],
  ['from'],
  ['host'],
  ['if-match'],
  ['if-modified-since'],
  ['if-none-match'],
  ['if-range'],
  ['if-unmodified-since'],
  ['last-modified'],
  ['link'],
  ['location'],
  ['max-forwards'],
  ['proxy-authenticate'],
  ['proxy-authorization'],
  ['range'],
  ['referer'],
  ['refresh'],
  ['retry-after'],
  ['server'],
  ['set-cookie'],
  ['strict-transport-security'],
  ['transfer-encoding'],
  ['user-agent'],
  ['vary'],
  ['via'],
  ['www-authenticate'],
];

/** The first bits of each representation (RFC 7541, section 6), and the largest number that fits into the rest of its first byte. */
export const INDEXED = 0x80;
export const INDEXED_MAX = 0x7f;
export const INDEXING = 0x40;
export const INDEXING_MAX = 0x3f;
export const SIZE_UPDATE = 0x20;
export const SIZE_UPDATE_MAX = 0x1f;
export const NEVER_INDEXED = 0x10;
export const NOT_INDEXED = 0;
export const LITERAL_MAX = 0x0f;
/** The same for the length of a string (section 5.2). */
export const HUFFMAN = 0x80;
export const LENGTH_MAX = 0x7f;

/** The fields that a direction of a connection has carried last (RFC 7541, section 2.3.2). */
export class DynamicTable<Entry extends { readonly size: number }> {
  /** The oldest entry is the first. */
  readonly #entries: Entry[] = [];
  readonly #onEvicted: ((entry: Entry) => void) | undefined;
  #bytes = 0;
  #capacity = TABLE_BYTES;

  constructor(onEvicted?: (entry: Entry) => void) {
    this.#onEvicted = onEvicted;
  }

  get capacity(): number {
    return this.#capacity;
  }

  /** The newest entry has the age 0. */
  get(age: number): Entry | undefined {
    return this.#entries[this.#entries.length - 1 - age];
  }

  /** An entry that is larger than the table empties it (section 4.4). */
  add(entry: Entry): void {
    this.#entries.push(entry);
    this.#bytes += entry.size;
    this.#evict();
  }

  resize(capacity: number): void {
    this.#capacity = capacity;
    this.#evict();
  }

  #evict(): void {
    while (this.#bytes > this.#capacity) {
      const oldest = this.#entries.shift()!;
      this.#bytes -= oldest.size;
      this.#onEvicted?.(oldest);
    }
  }
}
