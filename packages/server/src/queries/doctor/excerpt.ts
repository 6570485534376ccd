import { type Excerpt, MAX_FINDINGS } from '@lictor/protocol/internal';

/** Counts all items, and keeps the first ones. */
export class ExcerptBuilder<Item> {
  readonly #items: Item[] = [];
  #total = 0;

  add(item: Item): void {
    if (++this.#total <= MAX_FINDINGS) this.#items.push(item);
  }

  build(): Excerpt<Item> {
    return { items: this.#items, total: this.#total };
  }
}
