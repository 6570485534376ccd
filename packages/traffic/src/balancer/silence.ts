import { type Backoff, type Clock, longestBackoffMs, type Timer } from '@lictor/base';

/** An instance is silent when a dial has had no answer for this long. That leaves time to repeat one lost SYN, which takes a second. */
export const SILENT_AFTER_MS = 1500;
/** How long a silent instance is avoided before one call may try it again. */
const AVOIDANCE: Backoff = { firstMs: 5000, maxMs: 15_000 };

/**
 * Notices an instance that has stopped answering altogether, as after a power failure or behind a firewall that drops its packets. Outlier
 * detection misses such an instance, because its callers give up before any attempt has failed.
 */
export class SilenceDetector {
  /** Until this time the instance is picked only when no other is left. */
  avoidedUntilMs = -Infinity;
  /** Whether a dial has also run into its timeout. Only then may calls fail over to another target, because a short pause is no outage. */
  isConfirmed = false;
  readonly #clock: Clock;
  readonly #onChange: (hasBegun: boolean) => void;
  #misses = 0;
  #timer: Timer | undefined;

  /** @param onChange Called when a public field has changed, with true when a silence begins */
  constructor(clock: Clock, onChange: (hasBegun: boolean) => void) {
    this.#clock = clock;
    this.#onChange = onChange;
  }

  /** Watches a dial that begins now, and returns the function to call with its outcome. */
  watchDial(): (isConnected: boolean) => void {
    const startedMs = this.#clock.monotonic();
    // An instance that was silent before is avoided again at once, so that only one call waits to find out whether it is back.
    if (this.#misses > 0) this.missed();
    else this.#timer ??= this.#clock.setTimer(SILENT_AFTER_MS, () => this.missed());
    return (isConnected) => {
      // A dial that fails quickly is left to outlier detection.
      if (isConnected || this.#clock.monotonic() - startedMs < SILENT_AFTER_MS) return this.answered();
      if (this.isConfirmed || this.#misses === 0) return;
      this.isConfirmed = true;
      this.#onChange(false);
    };
  }

  /** The instance has failed to answer in time. */
  missed(): void {
    const nowMs = this.#clock.monotonic();
    if (this.avoidedUntilMs > nowMs) return;
    this.avoidedUntilMs = nowMs + longestBackoffMs(AVOIDANCE, ++this.#misses);
    this.#onChange(this.#misses === 1);
  }

  /** The instance has answered a dial or a request. */
  answered(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#misses === 0) return;
    this.#misses = 0;
    this.avoidedUntilMs = -Infinity;
    this.isConfirmed = false;
    this.#onChange(false);
  }
}
