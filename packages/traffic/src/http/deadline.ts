import type { Clock, Timer } from '@lictor/base';

export const NEVER = Number.POSITIVE_INFINITY;
/** How long a server waits for a client that has stopped reading or sending. */
export const STALL_MS = 300_000;

/** A deadline that is cheap to move with every request. Postponing it only stores a number: a timer that fires too early is set again. */
export class Deadline {
  readonly #clock: Clock;
  readonly #onPassed: () => void;
  #dueAt = NEVER;
  #timerAt = NEVER;
  #timer: Timer | undefined;

  constructor(clock: Clock, onPassed: () => void) {
    this.#clock = clock;
    this.#onPassed = onPassed;
  }

  /** Whether the deadline is in the past. On a busy event loop this can be true before the callback has run. */
  get hasPassed(): boolean {
    return this.#clock.monotonic() >= this.#dueAt;
  }

  set(delayMs: number): void {
    this.#dueAt = delayMs === NEVER ? NEVER : this.#clock.monotonic() + delayMs;
    if (this.#dueAt < this.#timerAt) this.#setTimer();
  }

  /** Clears the deadline and releases its timer. `set(NEVER)` would keep the timer for the next deadline. */
  cancel(): void {
    this.#timer?.cancel();
    this.#dueAt = NEVER;
    this.#timerAt = NEVER;
  }

  #setTimer(): void {
    this.#timer?.cancel();
    this.#timerAt = this.#dueAt;
    this.#timer = this.#clock.setTimer(Math.max(0, this.#dueAt - this.#clock.monotonic()), () => {
      this.#timerAt = NEVER;
      if (this.hasPassed) this.#onPassed();
      else if (this.#dueAt !== NEVER) this.#setTimer();
    });
  }
}
