const MIN_DELETIONS_PER_RENEWAL = 64;

/**
 * A map for the requests in progress, whose entries come and go thousands of times a second.
 *
 * Such a `Map` replaces its table all the time. Once a full collection has moved it to the old generation, V8 allocates each further table
 * there too, and the abandoned tables keep their finished requests alive until the next full collection. That cost a busy sidecar 35 MiB.
 * This class moves its entries to a new `Map` now and then, which starts in the young generation.
 */
export class TransientMap<Key, Value> {
  #entries = new Map<Key, Value>();
  #deletions = 0;

  get size(): number {
    return this.#entries.size;
  }

  get(key: Key): Value | undefined {
    return this.#entries.get(key);
  }

  set(key: Key, value: Value): void {
    this.#entries.set(key, value);
  }

  delete(key: Key): void {
    if (!this.#entries.delete(key) || ++this.#deletions < Math.max(MIN_DELETIONS_PER_RENEWAL, this.#entries.size)) return;
    this.#deletions = 0;
    this.#entries = new Map(this.#entries);
  }

  /** Yields the present entries in their order, except those that are deleted before their turn. */
  *[Symbol.iterator](): Generator<[Key, Value]> {
    for (const entry of Array.from(this.#entries)) if (this.#entries.has(entry[0])) yield entry;
  }
}
