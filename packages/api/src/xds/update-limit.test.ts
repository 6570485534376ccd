import { FakeClock } from '@lictor/base/testing';
import { expect, it } from 'vitest';
import { UpdateRateLimiter } from './update-limit.ts';

it.each([
  [10, 10, 15],
  [0, 30, 30],
])('at %i a second starts %i updates at once, and %i within half a second', async (rate, atOnce, later) => {
  const clock = new FakeClock();
  const limit = new UpdateRateLimiter(clock, () => rate);
  let started = 0;
  for (let at = 0; at < 30; at++) void limit.wait(new AbortController().signal).then(() => started++);
  await clock.advance(0);
  expect(started).toBe(atOnce);
  await clock.advance(500);
  expect(started).toBe(later);
});

it('gives the turns of callers that have left to those who still wait, in their order and with one timer', async () => {
  const clock = new FakeClock();
  const limit = new UpdateRateLimiter(clock, () => 10);
  const { signal } = new AbortController();
  const started: string[] = [];
  await limit.wait(signal, 10);
  for (const name of ['first', 'second']) {
    for (let at = 0; at < 1_000; at++) {
      const leaving = new AbortController();
      const waiting = limit.wait(leaving.signal);
      leaving.abort(new Error('left'));
      await expect(waiting).rejects.toThrow('left');
    }
    void limit.wait(signal).then(() => started.push(name));
  }
  await expect(limit.wait(AbortSignal.abort(new Error('left')))).rejects.toThrow('left');
  await clock.advance(100);
  expect(started).toEqual(['first']);
  await clock.advance(100);
  expect([started, clock.pendingTimers]).toEqual([['first', 'second'], 0]);
});

it('serves a caller that costs more than a second, and lets the next one move up when it leaves', async () => {
  const clock = new FakeClock();
  const limit = new UpdateRateLimiter(clock, () => 10);
  const leaving = new AbortController();
  const started: number[] = [];
  void limit.wait(leaving.signal, 1_000).catch(() => undefined);
  for (const updates of [1, 29]) void limit.wait(new AbortController().signal, updates).then(() => started.push(updates));
  await clock.advance(0);
  expect([started, clock.pendingTimers]).toEqual([[], 1]);
  leaving.abort();
  await clock.advance(1_999);
  expect(started).toEqual([1]);
  await clock.advance(1);
  expect(started).toEqual([1, 29]);
});
