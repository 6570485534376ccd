/** Responses written in one turn of the event loop: a few milliseconds of work. */
const RESPONSES_PER_TURN = 64;

/**
 * Spreads responses over turns of the event loop. One change can wake thousands of blocked requests; writing all responses at once would
 * block the loop for other clients.
 */
export class ResponseScheduler {
  readonly #defer: (callback: () => void) => void;
  readonly #queue: (() => void)[] = [];
  #passed = 0;
  #isDeferred = false;

  constructor(defer: (callback: () => void) => void = setImmediate) {
    this.#defer = defer;
  }

  /** Waits for the caller's turn. Undefined when the caller may write at once. */
  turn(): Promise<void> | undefined {
    this.#deferOnce();
    if (this.#passed < RESPONSES_PER_TURN && this.#queue.length === 0) {
      this.#passed++;
      return undefined;
    }
    return new Promise((resolve) => this.#queue.push(resolve));
  }

  #deferOnce(): void {
    if (this.#isDeferred) return;
    this.#isDeferred = true;
    this.#defer(() => this.#nextTurn());
  }

  #nextTurn(): void {
    this.#isDeferred = false;
    const portion = this.#queue.splice(0, RESPONSES_PER_TURN);
    this.#passed = portion.length;
    if (portion.length > 0) this.#deferOnce();
    for (const release of portion) release();
  }
}
