import { describe, expect, it } from 'vitest';
import { backoffMs, longestBackoffMs } from './backoff.ts';
import { seededRandom } from './testing/index.ts';

describe('backoff', () => {
  it.each([
    ['double', [100, 200, 400, 800, 1000]],
    ['square', [100, 400, 900, 1000, 1000]],
  ] as const)('grows by %s up to its limit', (growth, pauses) => {
    expect([1, 2, 3, 4, 5].map((failures) => longestBackoffMs({ firstMs: 100, maxMs: 1000, growth }, failures))).toEqual(pauses);
  });

  it('is finite after any number of failures', () => {
    expect(longestBackoffMs({ firstMs: 100, maxMs: 1000 }, 1e6)).toBe(1000);
    expect(longestBackoffMs({ firstMs: 0, maxMs: 1000 }, 1e6)).toBe(0);
  });

  it.each([
    [{}, 750],
    [{ jitter: 1 }, 0],
  ])('with %o spreads the longest pause from %d ms to the limit', (jitter, shortestMs) => {
    const random = seededRandom(1);
    const pauses = Array.from({ length: 1000 }, () => backoffMs({ firstMs: 100, maxMs: 1000, ...jitter }, 9, random));
    expect(pauses.filter((pauseMs) => pauseMs < shortestMs || pauseMs > 1000)).toEqual([]);
    expect(Math.min(...pauses)).toBeLessThan(shortestMs + 20);
    expect(Math.max(...pauses)).toBeGreaterThan(980);
  });
});
