import type { Counter, Counters } from '@lictor/traffic/internal';

/**
 * Counts the threads in which a proxy may still have inbound streams. The upstream call for a request can arrive in any thread, so all
 * threads keep their upstreams open until this count is zero.
 */
export class InboundThreads {
  readonly #counter: Counter;
  #hasLeft = false;

  constructor(counters: Counters) {
    this.#counter = counters.open('inbound threads');
    this.#counter.add(1);
  }

  /** Stops counting this thread. A second call has no effect. */
  leave(): void {
    if (!this.#hasLeft) this.#counter.add(-1);
    this.#hasLeft = true;
  }

  /** Resolves when the other threads have left too, or soon after the signal has aborted. */
  async leaveAndWait(signal: AbortSignal): Promise<void> {
    this.leave();
    while (this.#counter.total > 0 && !signal.aborted) await new Promise<void>((resolve) => this.#counter.awaitTurn(resolve));
    this.#counter.giveTurn();
  }
}
