// Rspress's own search finds only exact phrases, and indexes the whole manual in each reader's browser. Pagefind ranks words, from a ready index.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import type { Nodes } from 'mdast';
import { toString } from 'mdast-util-to-string';
import { close, createIndex, type CustomRecord } from 'pagefind';
import { routeOf } from './content.ts';
import { anchorsOf } from './links.ts';
import { isPage, readPage } from './markdown.ts';

const DIALOG = 'pagefind-component-ui.js';

/** The tags that load the search on each page. */
export const SEARCH_TAGS = [
  { tag: 'link', attrs: { rel: 'stylesheet', href: 'pagefind/pagefind-component-ui.css' } },
  { tag: 'script', head: true, attrs: { defer: true, src: `search/${DIALOG}` } },
];

/** Pagefind's dialog has no hook for queries. It loads the `pagefind.js` in its own directory, so this wrapper takes that place. */
const WRAPPER = `import * as pagefind from '../pagefind/pagefind.js';
import { searchQuestion } from './query.js';
export function createInstance(settings) {
  const instance = pagefind.createInstance(settings);
  return { ...instance, search: (question, options) => searchQuestion(question, (query) => instance.search(query, options)) };
}
`;

/** Writes the search scripts, and an index of the pages among `paths`, into the directory `site`. */
export async function writeSearch(root: string, paths: readonly string[], site: string): Promise<void> {
  const sections = paths.filter(isPage).flatMap((page) => sectionsOf(root, page));
  await writeIndex(sections, join(site, 'pagefind'));
  cpSync(join(site, 'pagefind', DIALOG), join(site, 'search', DIALOG));
  writeFileSync(join(site, 'search', 'pagefind.js'), WRAPPER);
  writeFileSync(join(site, 'search', 'query.js'), stripTypeScriptTypes(readFileSync(join(import.meta.dirname, 'query.ts'), 'utf8')));
}

async function writeIndex(records: readonly CustomRecord[], outputPath: string): Promise<void> {
  try {
    const { index, errors } = await createIndex();
    if (index !== undefined) {
      for (const record of records) errors.push(...(await index.addCustomRecord(record)).errors);
      errors.push(...(await index.writeFiles({ outputPath })).errors);
    }
    if (errors.length > 0) throw new Error(`The search index was not written: ${errors.join('; ')}`);
  } finally {
    await close();
  }
}

/** Each section is a separate result, because a long reference page as a whole matches almost any query. */
function sectionsOf(root: string, page: string): CustomRecord[] {
  const blocks = readPage(root, page).children.filter(({ type }) => type !== 'html');
  const starts = blocks.flatMap(({ type }, at) => (type === 'heading' ? at : []));
  const headings = starts.map((start) => toString(blocks[start]));
  const anchors = anchorsOf(root, page);
  return headings.map((heading, at) => ({
    url: routeOf(page, at === 0 ? undefined : anchors[at]),
    meta: { title: at === 0 ? heading : `${headings[0]} › ${heading}` },
    content: blocks
      .slice(starts[at], starts[at + 1])
      .map(textOf)
      .join(' ')
      .replaceAll(/\s+/g, ' '),
    language: 'en',
  }));
}

/** Unlike `toString`, this keeps the words of adjacent cells and list items apart. */
function textOf(node: Nodes): string {
  if (node.type === 'heading') return `${toString(node)}.`;
  return 'children' in node && node.type !== 'paragraph' && node.type !== 'tableCell'
    ? node.children.map(textOf).join(' ')
    : toString(node);
}
