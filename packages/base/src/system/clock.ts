import type { Clock, Timer } from '../ports/clock.ts';

/** The longest delay that Node supports. It fires longer ones at once, so they are split into steps. */
const MAX_STEP_MS = 2 ** 31 - 1;

/** The operating system's clock. Its timers do not keep the process alive. */
export const systemClock: Clock = {
  now: () => Date.now(),
  monotonic: () => performance.now(),
  setTimer: (delayMs, callback) => startTimer(Math.max(0, delayMs), callback),
};

/**
 * Node measures delays from the start of the event loop's turn, in whole milliseconds, so its timers can fire early. They are then started
 * again for the remaining time.
 */
function startTimer(delayMs: number, callback: () => void): Timer {
  const dueMs = performance.now() + delayMs;
  let handle: NodeJS.Timeout;
  const arm = (remainingMs: number): void => {
    handle = setTimeout(
      () => {
        const restMs = dueMs - performance.now();
        if (restMs > 0) arm(restMs);
        else callback();
      },
      Math.min(Math.ceil(remainingMs), MAX_STEP_MS),
    );
    handle.unref();
  };
  arm(delayMs);
  return { cancel: () => clearTimeout(handle) };
}
