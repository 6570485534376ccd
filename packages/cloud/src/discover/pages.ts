import { during } from './during.ts';

/** The most pages of one list. The limit also ends a list whose pages form a cycle. */
export const MAX_PAGES = 100;

export interface Page<Item> {
  readonly items: readonly Item[];
  /** Leads to the next page, and is empty on the last one. */
  readonly next: string;
}

/** Reads all pages of a list. `readPage` gets an empty text for the first one. @throws Error that names the list */
export async function readPages<Item>(list: string, readPage: (next: string) => Promise<Page<Item>>): Promise<Item[]> {
  const pages: Page<Item>[] = [];
  while (pages.at(-1)?.next !== '') {
    if (pages.length === MAX_PAGES) throw new Error(`${list} has more than ${MAX_PAGES} pages`);
    pages.push(await during(list, readPage(pages.at(-1)?.next ?? '')));
  }
  return pages.flatMap(({ items }) => items);
}
