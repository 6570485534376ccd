import type { SliceQueue } from '@lictor/base/system';

/** Writing this many responses takes a few milliseconds. */
const IMMEDIATE_RESPONSES_PER_TURN = 64;

/**
 * Spreads responses over turns of the event loop. One change can wake thousands of blocked requests, and writing all their responses at once
 * would block the loop for other clients. The first responses of a turn are only counted, so the usual case needs no promise and no clock.
 */
export class ResponseScheduler {
  readonly #slices: SliceQueue;
  #immediateCount = 0;
  #waitingCount = 0;

  constructor(slices: SliceQueue) {
    this.#slices = slices;
  }

  /** Resolves when the caller may write, in the order of the calls. Undefined when the caller may write at once. */
  turn(): Promise<void> | undefined {
    if (this.#waitingCount > 0 || this.#immediateCount >= IMMEDIATE_RESPONSES_PER_TURN) return this.#wait();
    if (this.#immediateCount++ === 0) setImmediate(() => (this.#immediateCount = 0));
    return undefined;
  }

  async #wait(): Promise<void> {
    this.#waitingCount++;
    await this.#slices.turn();
    this.#waitingCount--;
  }
}
