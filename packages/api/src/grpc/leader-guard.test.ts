import { SliceQueue } from '@lictor/base/system';
import { FakeClock } from '@lictor/base/testing';
import { expect, it } from 'vitest';
import { LeaderGuard } from './leader-guard.ts';

it('keeps calls through elections, and ends them after 15 s without a leader', async () => {
  const clock = new FakeClock();
  const listeners: (() => void)[] = [];
  const view = { leaderAddress: 'a', onLeaderChange: (listener: () => void) => listeners.push(listener) };
  const lead = (address: string, forMs: number): Promise<void> => {
    view.leaderAddress = address;
    for (const listener of listeners) listener();
    return clock.advance(forMs);
  };
  const call = new AbortController();
  new LeaderGuard(view, clock, new SliceQueue(clock)).add({ signal: call.signal, fail: (error) => call.abort(error) });
  for (const address of ['', 'b', '']) await lead(address, 14_000);
  expect(call.signal.aborted).toBe(false);
  await clock.advance(1_000);
  expect(call.signal.reason).toMatchObject({ code: 'no-leader' });
  expect(clock.pendingTimers).toBe(0);
});
