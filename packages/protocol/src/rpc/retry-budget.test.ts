import { describe, expect, it } from 'vitest';
import { LictorError } from '../errors.ts';
import { FakeClock } from '@lictor/base/testing';
import { RetryBudget } from './retry-budget.ts';

const OPTIONS = { holdMs: 7_000, defaultWaitMs: 300_000, maxWaitMs: 600_000 };
const BLOCKING = { minIndex: 1 };
const unreachable = new LictorError('unavailable', 'i/o timeout');
const lostAnswer = new LictorError('outcome-unknown', 'connection lost');

/** Makes attempts of `attemptMs` that all fail with `failure`. @returns the time in ms after which the budget is used up */
async function giveUpAfterMs(query: { minIndex?: number }, attemptMs: number, failure: LictorError | undefined): Promise<number> {
  const clock = new FakeClock();
  const startMs = clock.monotonic();
  const budget = new RetryBudget(clock, OPTIONS, query);
  for (;;) {
    if (failure !== undefined) budget.attempt({ query });
    await clock.advance(attemptMs);
    if (budget.remainingMs(failure) === 0) return clock.monotonic() - startMs;
  }
}

describe('the retry budget of a call', () => {
  it('lasts for rpc_hold_timeout while the call looks for a server', async () => {
    expect(await giveUpAfterMs({}, 500, unreachable)).toBe(7_000);
    expect(await giveUpAfterMs({}, 500, undefined)).toBe(7_000);
    expect(await giveUpAfterMs({}, 3_000, lostAnswer)).toBe(9_000);
  });

  it('is not longer for a blocking query that reaches no server, however slowly its attempts fail', async () => {
    for (const attemptMs of [500, 1_000, 3_000]) {
      for (const failure of [unreachable, undefined])
        expect(await giveUpAfterMs(BLOCKING, attemptMs, failure)).toBeLessThan(7_000 + attemptMs);
    }
  });

  it('starts anew when a blocking query loses its server, until the query’s wait time is over', async () => {
    expect(await giveUpAfterMs(BLOCKING, 20_000, lostAnswer)).toBe(320_000);
  });

  it('allows retries for a minute after calls were lost with unresponsive servers', async () => {
    expect(await giveUpAfterMs({}, 15_000, lostAnswer)).toBe(75_000);
    expect(await giveUpAfterMs({}, 15_000, unreachable)).toBe(15_000);
  });
});
