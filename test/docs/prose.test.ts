import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { anchorsOf, findBrokenLinks } from 'lictor-site/links';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { ROOT } from '../support/process.ts';

const pages = globSync('{*.md,{docs,packages,deploy,docker}/**/*.md}', { cwd: ROOT, exclude: ['**/node_modules/**'] });
const INDEX = 'docs/README.md';
const textOf = (page: string): string => readFileSync(join(ROOT, page), 'utf8');

describe('a page', () => {
  it('has an empty line before each table, which is otherwise rendered as text after a list', () => {
    expect(pages.filter((page) => /^[^#\n].*\n *\|.*\n *\|[-:| ]+\|$/m.test(textOf(page)))).toEqual([]);
  });

  it('refers only to files and headings that exist', () => {
    expect(pages.length).toBeGreaterThan(30);
    expect(findBrokenLinks(ROOT, pages)).toEqual([]);
  });
});

describe('the check of links', () => {
  it('names each broken link with its line and cause', () => {
    const root = mkdtempSync(join(tmpdir(), 'lictor-links-'));
    onTestFinished(() => rmSync(root, { recursive: true }));
    const lines = [
      '[a](b.md#the-data_dir-a--b) [b](b.md#twice-1) [c](https://example.com/#c) `[d](code.md)`',
      '[file](gone.md) ![picture](gone.png)',
      '[heading](#twice) [comment](b.md#comment)',
      '[outside](..) [absolute](/b.md)',
      '',
      '[definition]: b.md#twice-2',
    ];
    writeFileSync(join(root, 'a.md'), lines.join('\n'));
    writeFileSync(join(root, 'b.md'), '# The `data_dir`: a & b\n## Twice\n## Twice\n```sh\n# comment\n```\n');
    expect(findBrokenLinks(root, ['a.md'])).toEqual([
      'a.md:2: gone.md: no such file',
      'a.md:2: gone.png: no such file',
      'a.md:3: #twice: no such heading',
      'a.md:3: b.md#comment: no such heading',
      'a.md:4: ..: not a relative path within the repository',
      'a.md:4: /b.md: not a relative path within the repository',
      'a.md:6: b.md#twice-2: no such heading',
    ]);
  });
});

describe('the alert', () => {
  const { groups } = parse(textOf('deploy/prometheus/alerts.yml')) as {
    groups: { rules: { alert: string; annotations: { runbook_url?: string } }[] }[];
  };

  it.each(groups.flatMap(({ rules }) => rules))('$alert links to a heading of the manual', ({ annotations }) => {
    const link = /^\{\{ \$externalLabels\.lictor_source \}\}(.+)#(.+)$/.exec(annotations.runbook_url ?? '');
    const [, page = '', anchor] = link ?? expect.unreachable('the runbook_url is missing, or has another base');
    expect(anchorsOf(ROOT, page)).toContain(anchor);
  });
});

describe('the manual', () => {
  const manual = pages.filter((page) => page === 'README.md' || page.startsWith('docs/'));

  it('has every page in its index', () => {
    const listed = [...textOf(INDEX).matchAll(/\]\(([^)#]+)/g)].map(([, target = '']) => join(dirname(INDEX), target));
    expect(manual.filter((page) => page !== INDEX && !listed.includes(page))).toEqual([]);
  });
});
