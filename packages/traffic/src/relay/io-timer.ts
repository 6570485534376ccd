import type { Clock, Timer } from '@lictor/base';

/** A timer that fires this late shows that the process has stalled. */
const LATE_MS = 100;
/** After a stall the peer gets this share of the timeout again, up to a limit. A larger share would use up the time of the next attempt. */
const GRACE_SHARE = 1 / 4;
const MAX_GRACE_MS = 500;

/**
 * Sets a timeout for a peer's answer, which does not blame the peer for a stall of this process.
 *
 * 1. Node runs timers before it polls sockets, so the callback waits for one poll. An answer that has already arrived can then cancel it.
 * 2. A timer that fires late is extended once, because a handshake needs several polls and a local peer may have stalled too.
 */
export function setIoTimer(clock: Clock, timeoutMs: number, callback: () => void): Timer {
  const dueMs = clock.monotonic() + timeoutMs;
  const callAfterPoll = (): void => {
    const immediate = setImmediate(callback);
    timer = { cancel: () => clearImmediate(immediate) };
  };
  let timer: Timer = clock.setTimer(timeoutMs, () => {
    if (clock.monotonic() - dueMs < LATE_MS) callAfterPoll();
    else timer = clock.setTimer(Math.min(timeoutMs * GRACE_SHARE, MAX_GRACE_MS), callAfterPoll);
  });
  return { cancel: () => timer.cancel() };
}
