import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { ROOT } from '../support/process.ts';

const pages = globSync('{*.md,{docs,packages,deploy,docker}/**/*.md}', { cwd: ROOT, exclude: ['**/node_modules/**'] });
const INDEX = 'docs/README.md';
const textOf = (page: string): string => readFileSync(join(ROOT, page), 'utf8');
/** Sentences with these words have no subject that a reader could look for. */
const SUBJECTLESS = /\b(?:nobody|whoever|everybody|somebody)\b/i;

/** The heading's anchor, as GitHub makes it. */
function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

function anchorsOf(page: string): string[] {
  return [...textOf(page).matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => anchorOf(heading));
}

describe('a page', () => {
  it('names the subject of its sentences', () => {
    expect(pages.length).toBeGreaterThan(30);
    expect(pages.filter((page) => SUBJECTLESS.test(textOf(page)))).toEqual([]);
  });

  it('has an empty line before each table, which is otherwise rendered as text after a list', () => {
    expect(pages.filter((page) => /^[^#\n].*\n *\|.*\n *\|[-:| ]+\|$/m.test(textOf(page)))).toEqual([]);
  });

  it('refers only to headings that exist', () => {
    const missing = pages.flatMap((page) =>
      [...textOf(page).matchAll(/\]\((?!https?:)([^)#]*)#([^)]+)\)/g)]
        .filter(([, file = '', anchor = '']) => {
          const target = file === '' ? page : join(dirname(page), file);
          return !anchorsOf(target).includes(anchor);
        })
        .map(([link]) => `${page}: ${link}`),
    );
    expect(missing).toEqual([]);
  });
});

describe('the alert', () => {
  const { groups } = parse(textOf('deploy/prometheus/alerts.yml')) as {
    groups: { rules: { alert: string; annotations: { runbook_url?: string } }[] }[];
  };

  it.each(groups.flatMap(({ rules }) => rules))('$alert links to a heading of the manual', ({ annotations }) => {
    const link = /^\{\{ \$externalLabels\.lictor_source \}\}(.+)#(.+)$/.exec(annotations.runbook_url ?? '');
    const [, page = '', anchor] = link ?? expect.unreachable('the runbook_url is missing, or has another base');
    expect(anchorsOf(page)).toContain(anchor);
  });
});

describe('the manual', () => {
  const manual = pages.filter((page) => page === 'README.md' || page.startsWith('docs/'));

  it('has every page in its index', () => {
    const listed = [...textOf(INDEX).matchAll(/\]\(([^)#]+)/g)].map(([, target = '']) => join(dirname(INDEX), target));
    expect(manual.filter((page) => page !== INDEX && !listed.includes(page))).toEqual([]);
  });
});
