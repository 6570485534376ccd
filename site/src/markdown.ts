import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Root } from 'mdast';
import remarkGfm from 'remark-gfm';
import remarkParse from 'remark-parse';
import remarkStringify from 'remark-stringify';
import { unified } from 'unified';

/** Parses and writes GitHub's dialect. */
export const markdown = unified().use(remarkParse).use(remarkGfm, { tablePipeAlign: false }).use(remarkStringify);

const trees = new Map<string, Root>();

/** Parses a page once. Its callers share the tree, so they must not change it. */
export function readPage(root: string, page: string): Root {
  const file = join(root, page);
  const tree = trees.get(file) ?? markdown.parse(readFileSync(file, 'utf8'));
  trees.set(file, tree);
  return tree;
}

export function isPage(path: string): boolean {
  return path.endsWith('.md');
}
