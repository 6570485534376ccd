import type { TapPage, TapRecord } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { addPage, EMPTY_LOG, MAX_ROWS } from './log.ts';

function page(paths: readonly string[], counts: Partial<TapPage>): TapPage {
  const Records = paths.map((Path) => ({ Path }) as TapRecord);
  return { Since: 'first', Records, Total: 0, Skipped: 0, Instances: 1, Tapped: 1, Silent: [], ...counts };
}

describe('the log of a tap', () => {
  it('has the newest record first, and keeps only the latest', () => {
    const log = [page(['/a', '/b'], { Total: 2 }), page(['/c'], { Total: 3 })].reduce(addPage, EMPTY_LOG);
    expect(log.rows.map(({ Path, number }) => `${number}${Path}`)).toEqual(['2/c', '1/b', '0/a']);
    const full = addPage(log, page(Array<string>(MAX_ROWS).fill('/d'), { Total: 3 + MAX_ROWS }));
    expect([full.rows.length, full.rows.at(-1)?.Path, full.received, full.skipped]).toEqual([MAX_ROWS, '/d', 3 + MAX_ROWS, 0]);
  });

  it('counts what proxies have skipped and what the page has missed, but nothing from before it began', () => {
    const pages = [page([], { Total: 70, Skipped: 30 }), page(['/a'], { Total: 75, Skipped: 32 })];
    expect(pages.reduce(addPage, EMPTY_LOG)).toMatchObject({ received: 1, skipped: 6, hasGap: false });
  });

  it('notes a tap that has begun again, unless it was paused', () => {
    const log = addPage(EMPTY_LOG, page([], { Total: 70 }));
    const again = page(['/a'], { Since: 'second', Total: 1 });
    expect(addPage(log, again)).toMatchObject({ skipped: 0, hasGap: true });
    expect(addPage({ ...log, last: undefined }, again)).toMatchObject({ skipped: 0, hasGap: false });
  });
});
