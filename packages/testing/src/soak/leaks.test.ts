import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { hasGrown, findLeaks, type Sample } from './leaks.ts';

const EVERY_MS = 10_000;

/** Creates `count` samples from a function of their position. */
function samples(count: number, at: (position: number) => Partial<Sample>): Sample[] {
  return Array.from({ length: count }, (_, position) => ({ atMs: position * EVERY_MS, rssMib: 100, handles: 50, ...at(position) }));
}

describe('the report of a soak', () => {
  it('finds a leak in every measure', () => {
    for (const what of ['rssMib', 'heapMib', 'handles', 'timers'] as const) {
      const report = findLeaks(
        'leaky',
        samples(60, (position) => ({ [what]: 100 + 3 * position })),
        60_000,
      );
      expect([what, hasGrown(report), report.trends[what]?.isGrowing]).toEqual([what, true, true]);
      expect(report.trends[what]?.perHour).toBeCloseTo(1080, 6);
    }
  });

  it('accepts a plateau after the warm-up', () => {
    expect(
      hasGrown(
        findLeaks(
          'warm',
          samples(60, (position) => ({ heapMib: Math.min(80, 20 + 10 * position) })),
          60_000,
        ),
      ),
    ).toBe(false);
    // The plateau may begin after the warm-up has ended.
    expect(
      hasGrown(
        findLeaks(
          'late',
          samples(90, (position) => ({ heapMib: Math.min(40, 20 + position / 2) })),
          60_000,
        ),
      ),
    ).toBe(false);
  });

  it('never reports noise as a leak', () => {
    fc.assert(
      fc.property(fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { minLength: 30, maxLength: 200 }), (noise) => {
        const steady = samples(noise.length, (position) => ({
          heapMib: 40 + 3 * (noise[position] ?? 0),
          rssMib: 120 + 20 * (noise[position] ?? 0),
          handles: 60 + Math.round(10 * (noise[position] ?? 0)),
        }));
        expect(hasGrown(findLeaks('steady', steady, 60_000))).toBe(false);
      }),
    );
  });

  it('finds a leak in noise', () => {
    fc.assert(
      fc.property(fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { minLength: 60, maxLength: 200 }), (noise) => {
        const leaky = samples(noise.length, (position) => ({ heapMib: 40 + 3 * (noise[position] ?? 0) + position / 3 }));
        expect(hasGrown(findLeaks('leaky', leaky, 60_000))).toBe(true);
      }),
    );
  });

  it('gives no report on a process that ran too briefly', () => {
    expect(
      findLeaks(
        'short',
        samples(12, (position) => ({ heapMib: 100 * position })),
        60_000,
      ).isTooShort,
    ).toBe(true);
    expect(findLeaks('none', [], 60_000)).toMatchObject({ isTooShort: true, minutes: 0 });
  });
});
