import { readFileSync } from 'node:fs';
import { findEnvoy } from '@lictor/test-kit';
import { describe, expect, it } from 'vitest';
import type { Row } from './row.ts';
import { ROWS } from './rows/index.ts';
import { formatRow, updatePage } from './table.ts';

const PAGE = readFileSync(new URL('../../../docs/benchmarks.md', import.meta.url), 'utf8');
const row: Row = { name: 'KV GET', unit: 'req/s', better: 'more', goal: { ratio: 1.3 }, measure: () => Promise.resolve(0) };
const result = { row, lictor: { value: 63_812, processorUs: 14.71 }, consul: { value: 37_700, processorUs: 41.2 }, bare: 90_123 };

describe('a row of the table', () => {
  it('shows values, their ratio, what a request costs and the bare server', () => {
    expect(formatRow(result)).toBe('| KV GET | 63,800 req/s | 37,700 req/s | 1.7x | 14.7 us | 41.2 us | 90,100 req/s | 1.3x | yes |');
  });

  it('replaces the row of a page, as far as its table has columns', () => {
    const page = '# Title\n| measurement | Lictor | Consul |\n|---|---|---|\n| KV GET | 1 | 2 |\n| KV GET twice | 1 | 2 |\n';
    expect(updatePage(page, result)).toBe(page.replace('| KV GET | 1 | 2 |', '| KV GET | 63,800 req/s | 37,700 req/s |'));
  });
});

describe('docs/benchmarks.md', () => {
  it('has only rows of the bench in its tables of measurements', () => {
    const tables = [...PAGE.matchAll(/^\| measurement \|.*\n\|-.*\n((?:\|.*\n)*)/gm)].map(([, rows = '']) => rows);
    const names = [...tables.join('').matchAll(/^\| ([^|]+) \|/gm)].map(([, name = '']) => name);
    expect(names.length).toBeGreaterThan(30);
    // The bench has Envoy's rows only where it is installed, and repeats those of the sidecars when it is given a baseline.
    const measurable = names
      .filter((name) => findEnvoy() !== undefined || !name.startsWith('L7 beside Envoy'))
      .filter((name) => !name.startsWith('L7 against the baseline'))
      .map((name) => name.replace(/^L4 against the baseline:/, 'proxy:'));
    expect(measurable.filter((name) => !ROWS.some((known) => known.name === name))).toEqual([]);
  });
});
