import { messageOf } from '@lictor/base';

export type Environment = Readonly<Record<string, string | undefined>>;

/** What a provider gets for one search. */
export interface Search {
  /** The keys and values of the entry. */
  readonly args: Readonly<Record<string, string | undefined>>;
  readonly env: Environment;
  /** Reads a file with credentials. */
  readonly readText: (path: string) => Promise<string>;
  /** Reports a setting that has no effect. */
  readonly warn: (reason: string) => void;
  /** Milliseconds since the Unix epoch. */
  readonly nowMs: number;
  readonly signal: AbortSignal;
}

/** Returns IP addresses, each with or without a port. Its errors contain no credentials. */
export type Provider = (search: Search) => Promise<readonly string[]>;

/** The most pages of one list. The limit also ends a list whose pages form a cycle. */
const MAX_PAGES = 100;

export interface Page<Item> {
  readonly items: readonly Item[];
  /** Leads to the next page, and is empty on the last one. */
  readonly next: string;
}

/** Puts the name of a step before the error of its work. */
export function during<Value>(step: string, work: Promise<Value>): Promise<Value> {
  return work.catch((error: unknown) => {
    throw new Error(`${step}: ${messageOf(error)}`);
  });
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

/** Returns the URL of a path below `base`, with those parameters that are not empty. */
export function urlBelow(base: URL, segments: readonly string[], parameters: Readonly<Record<string, string | undefined>> = {}): URL {
  const url = new URL(base);
  url.pathname = [base.pathname.replace(/\/$/, ''), ...segments.map(encodeURIComponent)].join('/');
  for (const [name, value] of Object.entries(parameters)) if (value) url.searchParams.set(name, value);
  return url;
}
