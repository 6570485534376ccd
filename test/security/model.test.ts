import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { readTitles } from '../support/titles.ts';

const PAGE = new URL('../../docs/security.md', import.meta.url);
/** A claim is written `[claim][label]`, and its test `[label]: file "title"`. */
const CLAIM = /\]\[([\w-]+)\]/g;
const CITATION = /^\[([\w-]+)\]: (\S+\.test\.ts)\s+"(.+)"$/gm;

describe('docs/security.md', () => {
  const text = readFileSync(PAGE, 'utf8');
  const citations = Array.from(text.matchAll(CITATION), ([, label, file = '', title]) => ({ label, file, title }));

  it('cites one test for each claim, in the order of the claims', () => {
    expect(citations).not.toEqual([]);
    expect(citations.map(({ label }) => label)).toEqual(Array.from(text.matchAll(CLAIM), ([, label]) => label));
  });

  it.each(citations)('cites a test that exists for $label', ({ file, title }) => {
    expect(readTitles(new URL(file, PAGE))).toContain(title);
  });
});
