import { FakeClock } from '@lictor/base/testing';
import { expect, it, vi } from 'vitest';
import { setIoTimer } from './io-timer.ts';

it.each([
  { lateMs: 0, firesAtMs: 1000 },
  { lateMs: 5000, firesAtMs: 1250 },
])('calls back after $firesAtMs ms of running time when the process has stalled for $lateMs ms', async ({ lateMs, firesAtMs }) => {
  const clock = new FakeClock();
  const [callback, cancelled] = [vi.fn(), vi.fn()];
  setIoTimer(clock, 1000, callback);
  const timer = setIoTimer(clock, 1000, cancelled);
  vi.spyOn(clock, 'monotonic').mockReturnValue(1000 + lateMs);
  await clock.advance(firesAtMs - 1);
  expect(callback).not.toHaveBeenCalled();
  timer.cancel();
  await clock.advance(1);
  expect(callback).toHaveBeenCalledOnce();
  expect(cancelled).not.toHaveBeenCalled();
});

it('can be cancelled by an answer that is read just after the timeout', async () => {
  const clock = new FakeClock();
  const setTimer = vi.spyOn(clock, 'setTimer');
  const callback = vi.fn();
  const timer = setIoTimer(clock, 1000, callback);
  setTimer.mock.lastCall?.[1]();
  timer.cancel();
  await clock.advance(0);
  expect(callback).not.toHaveBeenCalled();
});
