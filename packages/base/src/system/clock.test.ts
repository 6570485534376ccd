import { afterEach, describe, expect, it, vi } from 'vitest';
import { systemClock } from './clock.ts';

afterEach(() => void vi.useRealTimers());

describe('the system clock', () => {
  it('never fires early, not even by a fraction of a millisecond', async () => {
    const delays = Array.from({ length: 400 }, (_, number) => (number % 40) + number / 400);
    const late = delays.map(
      (delayMs) =>
        new Promise<number>((resolve) => {
          const dueMs = systemClock.monotonic() + delayMs;
          systemClock.setTimer(delayMs, () => resolve(systemClock.monotonic() - dueMs));
        }),
    );
    const keepsAlive = setInterval(() => undefined, 10);
    expect((await Promise.all(late)).filter((lateMs) => lateMs < 0)).toEqual([]);
    clearInterval(keepsAlive);
  });

  it('supports delays that are longer than Node’s limit', () => {
    vi.useFakeTimers();
    let calls = 0;
    systemClock.setTimer(40 * 24 * 3_600_000, () => calls++);
    vi.advanceTimersByTime(39 * 24 * 3_600_000);
    expect(calls).toBe(0);
    vi.advanceTimersByTime(2 * 24 * 3_600_000);
    expect(calls).toBe(1);
  });

  it('never calls back after `cancel`, also when the timer was restarted internally', () => {
    vi.useFakeTimers();
    let calls = 0;
    const timer = systemClock.setTimer(40 * 24 * 3_600_000, () => calls++);
    vi.advanceTimersByTime(30 * 24 * 3_600_000);
    timer.cancel();
    vi.advanceTimersByTime(30 * 24 * 3_600_000);
    expect(calls).toBe(0);
  });
});
