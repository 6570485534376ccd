import { type Clock, sleep } from '@lictor/protocol';

const BURST_MS = 1_000;

/** A rate for all streams of an agent together, such as `xds.update_max_per_second`. The updates of one second may start at once. */
export class UpdateLimit {
  readonly #clock: Clock;
  readonly #perSecond: () => number;
  #nextAtMs = -Infinity;

  /** @param perSecond 0 or less means no limit */
  constructor(clock: Clock, perSecond: () => number) {
    this.#clock = clock;
    this.#perSecond = perSecond;
  }

  /** Resolves when the caller may go on, with whether it had to wait. Callers are served in order. @throws the signal's reason */
  async wait(signal: AbortSignal, updates = 1): Promise<boolean> {
    const perSecond = this.#perSecond();
    if (perSecond <= 0) return false;
    const nowMs = this.#clock.monotonic();
    this.#nextAtMs = Math.max(this.#nextAtMs, nowMs - BURST_MS) + (1_000 * updates) / perSecond;
    if (this.#nextAtMs <= nowMs) return false;
    await sleep(this.#clock, this.#nextAtMs - nowMs, signal);
    return true;
  }
}
