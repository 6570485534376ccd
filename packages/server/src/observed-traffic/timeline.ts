const COLUMN_BITS = 6;
const COLUMNS = 2 ** COLUMN_BITS;
const MAX_COUNT = 2 ** 32 - 1;
const WORD_BYTES = Uint32Array.BYTES_PER_ELEMENT;

/**
 * Counters by bucket of time and by column. Only those that were written exist, at eight bytes each and outside of the garbage collector's heap,
 * because most edges use few of their columns.
 *
 * 1. The words are pairs of a key and a count, sorted by key. A key is the bucket's number, below 2^26, followed by six bits for the column.
 * 2. Counts stop at 2^32 - 1.
 */
export class Timeline {
  #words = new Uint32Array(4);
  #length = 0;

  add(bucket: number, column: number, count: number): void {
    const at = this.#place(bucket * COLUMNS + column);
    this.#words[at + 1] = Math.min(MAX_COUNT, this.#words[at + 1]! + count);
  }

  /** Adds the counters of the bucket `first` and all later ones to `totals`, which is indexed by column. */
  sumInto(totals: number[], first: number): void {
    const words = this.#words;
    for (let at = this.#find(first * COLUMNS); at < this.#length; at += 2) totals[words[at]! % COLUMNS]! += words[at + 1]!;
  }

  /** The sum of the columns from `firstColumn` to `lastColumn`, for each of `count` buckets. */
  series(first: number, count: number, firstColumn: number, lastColumn = firstColumn): number[] {
    const words = this.#words;
    const sums = Array<number>(count).fill(0);
    const end = this.#find((first + count) * COLUMNS);
    for (let at = this.#find(first * COLUMNS); at < end; at += 2) {
      const column = words[at]! % COLUMNS;
      if (column >= firstColumn && column <= lastColumn) sums[(words[at]! >>> COLUMN_BITS) - first]! += words[at + 1]!;
    }
    return sums;
  }

  dropBefore(bucket: number): void {
    const start = this.#find(bucket * COLUMNS);
    if (start > 0) this.#words.copyWithin(0, start, this.#length);
    this.#length -= start;
  }

  encode(): Uint8Array {
    const view = new DataView(new ArrayBuffer(this.#length * WORD_BYTES));
    for (let at = 0; at < this.#length; at++) view.setUint32(at * WORD_BYTES, this.#words[at]!);
    return new Uint8Array(view.buffer);
  }

  /**
   * Merges another server's timeline by taking the higher of each two counters. Adding would be wrong: both servers have counted the same
   * calls, except for those that one has missed.
   */
  merge(encoded: Uint8Array): void {
    const view = new DataView(encoded.buffer, encoded.byteOffset, encoded.length);
    for (let offset = 0; offset + 2 * WORD_BYTES <= encoded.length; offset += 2 * WORD_BYTES) {
      const at = this.#place(view.getUint32(offset));
      this.#words[at + 1] = Math.max(this.#words[at + 1]!, view.getUint32(offset + WORD_BYTES));
    }
  }

  /** Returns the position of the first stored key that is at least `key`, by binary search. */
  #find(key: number): number {
    let low = 0;
    let high = this.#length / 2;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#words[2 * middle]! < key) low = middle + 1;
      else high = middle;
    }
    return 2 * low;
  }

  /** The position of the key, which is inserted if it is new. */
  #place(key: number): number {
    const at = this.#find(key);
    if (at < this.#length && this.#words[at] === key) return at;
    if (this.#length === this.#words.length) {
      const grown = new Uint32Array(this.#length + 2 * Math.ceil(this.#length / 8));
      grown.set(this.#words);
      this.#words = grown;
    }
    if (at < this.#length) this.#words.copyWithin(at + 2, at, this.#length);
    this.#words[at] = key;
    this.#words[at + 1] = 0;
    this.#length += 2;
    return at;
  }
}
