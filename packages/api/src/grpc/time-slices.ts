import type { Steps } from '@lictor/base';
import type { Clock } from '@lictor/protocol';

const SLICE_MS = 4;

/** Spreads work over turns of the event loop. One change can wake thousands of streams, and Raft must not wait for all of them. */
export class TimeSlices {
  readonly #clock: Clock;
  readonly #waiting: (() => void)[] = [];
  #isRunning = false;
  #endsAtMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves when the caller may do a short piece of work. Callers are served in order. */
  turn(): Promise<void> {
    const turn = new Promise<void>((resolve) => this.#waiting.push(resolve));
    if (!this.#isRunning) void this.#serve();
    return turn;
  }

  /** Runs steps to their end, and waits for another turn whenever the slice is used up. */
  async run<T>(steps: Steps<T>): Promise<T> {
    for (;;) {
      const step = steps.next();
      if (step.done === true) return step.value;
      if (this.#isUsedUp) await this.turn();
    }
  }

  get #isUsedUp(): boolean {
    return this.#clock.monotonic() >= this.#endsAtMs;
  }

  async #serve(): Promise<void> {
    this.#isRunning = true;
    while (this.#waiting.length > 0) {
      await new Promise((resolve) => setImmediate(resolve));
      this.#endsAtMs = this.#clock.monotonic() + SLICE_MS;
      do {
        this.#waiting.shift()?.();
        // A tick comes after all microtasks, so the caller's work is done and counted by then.
        await new Promise((resolve) => process.nextTick(resolve));
      } while (this.#waiting.length > 0 && !this.#isUsedUp);
    }
    this.#isRunning = false;
  }
}
