import { describe, expect, it, vi } from 'vitest';
import { collectorAfterBursts } from './memory-gauge.ts';

const MIB = 2 ** 20;

/** Reports these sizes in MiB, one for each second, and returns the seconds at which a collection was asked for. */
async function collectionsFor(sizes: readonly number[]): Promise<number[]> {
  const collect = vi.fn(() => Promise.resolve());
  const report = collectorAfterBursts(collect);
  const seconds: number[] = [];
  for (const [second, size] of sizes.entries()) {
    report(size * MIB);
    if (collect.mock.calls.length > seconds.length) seconds.push(second);
    await Promise.resolve();
  }
  return seconds;
}

describe('the garbage of a burst', () => {
  it('is collected once when the burst has ended, also if all of it was data', async () => {
    expect(await collectionsFor([30, 120, 250, 200, 260, 260, 260, 260, 260])).toEqual([5]);
  });

  it('is left to V8 while it is little, beside a small state or a large one', async () => {
    expect(await collectionsFor([30, 60, 60, 60])).toEqual([]);
    expect(await collectionsFor([2000, 2400, 2400, 2400])).toEqual([]);
  });
});
