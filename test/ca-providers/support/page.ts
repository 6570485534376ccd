import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../support/process.ts';

export const PAGE = readFileSync(join(ROOT, 'docs/reference/ca-providers.md'), 'utf8');

/** Returns the first block of the page on CA providers that contains `text`. */
export function blockWith(text: string): string {
  const block = [...PAGE.matchAll(/^```\w+\n(.*?)^```$/gms)].map(([, content = '']) => content).find((content) => content.includes(text));
  if (block === undefined) throw new Error(`the page has no block with ${text}`);
  return block;
}
