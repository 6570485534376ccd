// Rspress's own search finds only exact phrases, and indexes the whole manual in each reader's browser. Pagefind ranks words, from a ready index.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { close, createIndex } from 'pagefind';

/** The tags that load the search on each page. */
export const SEARCH_TAGS = [
  { tag: 'link', attrs: { rel: 'stylesheet', href: 'pagefind/pagefind-component-ui.css' } },
  { tag: 'script', head: true, attrs: { defer: true, src: 'pagefind/pagefind-component-ui.js' } },
];

/** Indexes the files at `routes` in the folder `site`. */
export async function writeSearchIndex(site: string, routes: readonly string[]): Promise<void> {
  try {
    const { index, errors } = await createIndex({ rootSelector: '.rp-doc', excludeSelectors: ['.rp-header-anchor'], forceLanguage: 'en' });
    if (index !== undefined) {
      for (const url of routes) errors.push(...(await index.addHTMLFile({ url, content: readFileSync(join(site, url), 'utf8') })).errors);
      errors.push(...(await index.writeFiles({ outputPath: join(site, 'pagefind') })).errors);
    }
    if (errors.length > 0) throw new Error(`The search index was not written: ${errors.join('; ')}`);
  } finally {
    await close();
  }
}
