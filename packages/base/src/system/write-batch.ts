import type { Writable } from 'node:stream';

/** Writing to this many sockets takes a few milliseconds. */
const MAX_WRITERS = 64;

/**
 * Holds writes back until the event loop has read all sockets of its turn. A write to a sleeping peer has to wake it, which costs more than
 * answering. A peer that gets its messages together is woken once, and answers to pipelined requests leave in one system call.
 */
export class WriteBatch {
  #writers = new Set<Writable | (() => void)>();
  #isScheduled = false;

  /** To be called before a write. */
  hold(socket: Writable): void {
    if (this.#add(socket)) socket.cork();
  }

  /** Calls `write` once with the batch, for a writer that keeps its own bytes meanwhile. */
  defer(write: () => void): void {
    this.#add(write);
  }

  /** Returns false when the batch has the writer already. */
  #add(writer: Writable | (() => void)): boolean {
    if (this.#writers.has(writer)) return false;
    if (this.#writers.size >= MAX_WRITERS) this.#flush();
    this.#writers.add(writer);
    if (!this.#isScheduled) setImmediate(this.#endTurn);
    this.#isScheduled = true;
    return true;
  }

  readonly #endTurn = (): void => {
    this.#isScheduled = false;
    this.#flush();
  };

  #flush(): void {
    const writers = this.#writers;
    // A set that has reached the old generation would allocate each of its further tables there.
    this.#writers = new Set();
    for (const writer of writers) {
      if (typeof writer === 'function') writer();
      else writer.uncork();
    }
  }
}
