import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { meetsGoal, type Row, type RowResult } from './row.ts';
import { ROWS } from './rows/index.ts';
import { formatRow, updatePage } from './table.ts';

const row: Row = { name: 'KV GET', unit: 'req/s', better: 'more', goal: { ratio: 1.3 }, measure: () => Promise.resolve(0) };
const lictor = { value: 63_812, p99Ms: 1.234, processorUs: 14.71, clientUs: 9, firstSeconds: { value: 30_000, p99Ms: 5, processorUs: 40 } };
const peer = {
  label: 'Consul 1.21.5',
  value: 37_700,
  p99Ms: 4,
  processorUs: 41.2,
  firstSeconds: { value: 36_000, p99Ms: 6, processorUs: 42 },
};
const result: RowResult = { row, lictor, peer };

describe('a row of the table', () => {
  it('shows values, their ratio, the goal and what a request costs, after the warm-up and at first', () => {
    expect(formatRow(result)).toBe(
      '| KV GET | 63,800 req/s | 37,700 req/s | Consul 1.21.5 | 1.69x | 1.3x | yes | 1.23 / 4 ms | 14.7 / 41.2 us ' +
        '| 30,000 / 36,000 req/s | 5 / 6 ms | 40 / 42 us | 9 us | - | - | - |',
    );
  });

  it.each([
    [{ ratio: 1.7 }, false],
    [{ ratio: 1.5, processorRatio: 2.5 }, true],
    [{ ratio: 1.5, processorRatio: 3 }, false],
    [{ atMost: 60_000 }, false],
    [{ atLeast: 60_000 }, true],
  ])('with the goal %j is met: %s', (goal, isMet) => {
    expect(meetsGoal({ ...result, row: { ...row, goal } })).toBe(isMet);
  });

  it('has no verdict on a ratio without the peer', () => {
    expect(meetsGoal({ row, lictor })).toBeUndefined();
  });
});

describe('a page', () => {
  const pageOf = (heading: string): string =>
    `# Title\n| measurement | Lictor | ${heading} | met |\n|---|---|---|---|\n| KV GET | 1 | 2 | - |\n| KV GET twice | 1 | 2 | - |\n`;

  it.each(['peer', 'Consul 1.21', 'Consul 1.21.5'])('gets the columns of its table, with the heading %s', (heading) => {
    const page = pageOf(heading);
    expect(updatePage(page, result)).toBe(page.replace('| KV GET | 1 | 2 | - |', '| KV GET | 63,800 req/s | 37,700 req/s | yes |'));
  });

  it.each(['Consul 1.8.7', 'Consul 1.2', 'Envoy 1.40'])('takes no result against Consul 1.21 under the heading %s', (heading) => {
    expect(updatePage(pageOf(heading), result)).toBeUndefined();
  });

  it('of the manual takes every main row', () => {
    const page = readFileSync(new URL('../../../docs/benchmarks.md', import.meta.url), 'utf8');
    const isTaken = (main: Row): boolean => {
      const label = { consul: peer.label, envoy: 'Envoy 1.40.0', 'one thread': 'one thread', none: '' }[main.peer ?? 'consul'];
      return updatePage(page, { row: main, lictor, ...(main.peer !== 'none' && { peer: { ...peer, label } }) }) !== undefined;
    };
    expect(ROWS.filter((main) => !isTaken(main)).map(({ name }) => name)).toEqual([]);
  });

  it('keeps a comparison when only Lictor was measured', () => {
    expect(updatePage(pageOf('Consul 1.21'), { row, lictor })).toBeUndefined();
  });
});
