import type { Writable } from 'node:stream';

/** Writing to this many sockets takes a few milliseconds. */
const MAX_SOCKETS = 64;

/**
 * Holds writes back until the event loop has read all sockets of its turn. A write to a sleeping client has to wake it, which costs more than
 * answering. A client that gets its answers together is woken once, and answers to pipelined requests leave in one system call.
 */
export class WriteBatch {
  readonly #sockets = new Set<Writable>();
  #isScheduled = false;

  /** To be called before a write. */
  hold(socket: Writable): void {
    if (this.#sockets.has(socket)) return;
    if (this.#sockets.size === MAX_SOCKETS) this.#flush();
    this.#sockets.add(socket);
    socket.cork();
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.#flush();
    });
  }

  #flush(): void {
    const sockets = [...this.#sockets];
    this.#sockets.clear();
    for (const socket of sockets) socket.uncork();
  }
}
