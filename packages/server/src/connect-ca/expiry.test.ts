import { expiresSoon } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { rootRenewalAtMs } from './expiry.ts';

const DAY_MS = 24 * 3600_000;
const lifeOf = (days: number) => ({ notBeforeMs: 0, notAfterMs: days * DAY_MS });

describe('the warning of expiry', () => {
  it('comes 28 days before, or after 60 % of a shorter lifetime', () => {
    expect([3621, 3623].map((day) => expiresSoon(lifeOf(3650), day * DAY_MS))).toEqual([false, true]);
    expect([6, 6.1].map((day) => expiresSoon(lifeOf(10), day * DAY_MS))).toEqual([false, true]);
  });
});

describe('the renewal of a root', () => {
  it('is due in the last tenth of its lifetime', () => {
    expect(rootRenewalAtMs(lifeOf(3650), 3 * DAY_MS)).toBe(3285 * DAY_MS);
  });

  it('is due earlier when leaves have a long lifetime', () => {
    expect(rootRenewalAtMs(lifeOf(1000), 90 * DAY_MS)).toBe(640 * DAY_MS);
  });

  it('is never due in the first half of its lifetime, so that renewals cannot follow each other', () => {
    const days = fc.integer({ min: 1, max: 10_000 });
    fc.assert(
      fc.property(days, days, (lifetime, leafTtl) => {
        expect(rootRenewalAtMs(lifeOf(lifetime), leafTtl * DAY_MS)).toBeGreaterThanOrEqual((lifetime * DAY_MS) / 2);
      }),
    );
  });
});
