import { describe, expect, it } from 'vitest';
import { SteadyClock } from './steady-clock.ts';

describe('a steady clock', () => {
  it('stands still while the process is paused, so that no timer is suddenly late', () => {
    let realMs = 0;
    const due: (() => void)[] = [];
    // A process that is paused finds all its timers due at once when it goes on.
    const clock = new SteadyClock(100, {
      now: () => realMs,
      monotonic: () => realMs,
      setTimer: (delayMs, callback) => {
        const dueMs = realMs + delayMs;
        const run = (): void => (realMs >= dueMs ? callback() : void due.push(run));
        due.push(run);
        return { cancel: () => void due.splice(0, due.length, ...due.filter((other) => other !== run)) };
      },
    });
    const runDue = (): void => {
      for (const run of due.splice(0)) run();
    };
    const fired: number[] = [];
    clock.setTimer(1_000, () => fired.push(clock.monotonic()));
    realMs = 5_000;
    runDue();
    expect([fired, clock.monotonic(), clock.now()]).toEqual([[], 100, 5_000]);
    for (; fired.length === 0 && realMs < 10_000; realMs += 50) runDue();
    expect(fired).toEqual([1_000]);
  });
});
