import { describe, expect, it } from 'vitest';
import type { Row } from './row.ts';
import { formatRow, updatePage } from './table.ts';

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
