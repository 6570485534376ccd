import type { Clock, Timer } from '@lictor/base';

const BURST_MS = 1_000;

interface Waiter {
  readonly updates: number;
  readonly start: () => void;
}

/**
 * A rate for all streams of an agent together, such as `xds.update_max_per_second`. The updates of one second may start at once.
 * A caller is charged only when it starts, so one that leaves the queue delays no other.
 */
export class UpdateRateLimiter {
  readonly #clock: Clock;
  readonly #perSecond: () => number;
  readonly #queue = new Set<Waiter>();
  /** The time at which the rate has paid for all updates that have started. */
  #coveredAtMs = -Infinity;
  #timer: Timer | undefined;

  /** @param perSecond 0 or less means no limit */
  constructor(clock: Clock, perSecond: () => number) {
    this.#clock = clock;
    this.#perSecond = perSecond;
  }

  /** Resolves when the caller may go on, with whether it had to wait. Callers are served in order. @throws the signal's reason */
  async wait(signal: AbortSignal, updates = 1): Promise<boolean> {
    signal.throwIfAborted();
    if (this.#queue.size === 0) {
      this.#coveredAtMs = Math.max(this.#coveredAtMs, this.#clock.monotonic() - BURST_MS);
      if (this.#charge(updates) === 0) return false;
    }
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const waiter = { updates, start: resolve };
    const leave = (): void => {
      if (this.#queue.delete(waiter)) this.#serve();
      reject(signal.reason);
    };
    signal.addEventListener('abort', leave);
    if (this.#queue.add(waiter).size === 1) this.#serve();
    await promise.finally(() => signal.removeEventListener('abort', leave));
    return true;
  }

  #serve(): void {
    this.#timer?.cancel();
    for (const waiter of this.#queue) {
      const delayMs = this.#charge(waiter.updates);
      if (delayMs > 0) {
        this.#timer = this.#clock.setTimer(delayMs, () => this.#serve());
        return;
      }
      this.#queue.delete(waiter);
      waiter.start();
    }
  }

  /** Charges the updates and returns 0 if the rate allows them now. Otherwise it returns the time until it does. */
  #charge(updates: number): number {
    const perSecond = this.#perSecond();
    if (perSecond <= 0) return 0;
    const dueMs = this.#coveredAtMs + (1_000 * updates) / perSecond;
    const delayMs = Math.max(0, dueMs - this.#clock.monotonic());
    if (delayMs === 0) this.#coveredAtMs = dueMs;
    return delayMs;
  }
}
