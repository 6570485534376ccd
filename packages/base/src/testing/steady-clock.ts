import type { Clock, Timer } from '../ports/clock.ts';
import { systemClock } from '../system/clock.ts';

interface Pending {
  readonly dueMs: number;
  readonly callback: () => void;
  real: Timer;
}

/** Shorter than the heartbeat interval of a Raft leader with short test timeouts. */
const DEFAULT_MAX_PAUSE_MS = 20;

/**
 * A clock for servers that share the process of a test. When the process gets no processor for a while, as on a busy machine, its timers stand
 * still with it after `maxPauseMs`. With real time such a pause looks like a failed leader to all the servers at once, and they hold an
 * election.
 *
 * The wall clock goes on, because gRPC compares deadlines with real time.
 */
export class SteadyClock implements Clock {
  readonly #base: Clock;
  readonly #maxPauseMs: number;
  readonly #pending = new Set<Pending>();
  #timeMs: number;
  /** When this clock last looked at real time. */
  #seenMs: number;
  #poll: Timer | undefined;

  constructor(maxPauseMs = DEFAULT_MAX_PAUSE_MS, base: Clock = systemClock) {
    this.#base = base;
    this.#maxPauseMs = maxPauseMs;
    this.#seenMs = base.monotonic();
    this.#timeMs = this.#seenMs;
  }

  now(): number {
    return this.#base.now();
  }

  monotonic(): number {
    const nowMs = this.#base.monotonic();
    const passedMs = nowMs - this.#seenMs;
    this.#seenMs = nowMs;
    // Without pending timers a long gap between two looks is idle time, and counts.
    this.#timeMs += this.#poll === undefined ? passedMs : Math.min(passedMs, this.#maxPauseMs);
    return this.#timeMs;
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const dueMs = this.monotonic() + Math.max(0, delayMs);
    const pending: Pending = { dueMs, callback, real: this.#base.setTimer(delayMs, () => this.#fireIfDue(pending)) };
    this.#pending.add(pending);
    this.#keepPolling();
    return { cancel: () => this.#remove(pending) };
  }

  /** Looks at real time while timers are pending: a longer gap between two looks is a pause of the process. */
  #keepPolling(): void {
    this.#poll ??= this.#base.setTimer(this.#maxPauseMs / 2, () => {
      this.monotonic();
      this.#poll = undefined;
      this.#keepPolling();
    });
  }

  /** Fires a timer whose real time has come, or waits on when this clock stood still meanwhile. */
  #fireIfDue(pending: Pending): void {
    const restMs = pending.dueMs - this.monotonic();
    if (restMs > 0) {
      pending.real = this.#base.setTimer(restMs, () => this.#fireIfDue(pending));
      return;
    }
    this.#remove(pending);
    pending.callback();
  }

  #remove(pending: Pending): void {
    pending.real.cancel();
    this.#pending.delete(pending);
    if (this.#pending.size > 0) return;
    this.#poll?.cancel();
    this.#poll = undefined;
  }
}
