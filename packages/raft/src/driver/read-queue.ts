import { setImmediate } from 'node:timers';
import type { Waiter } from './waiters.ts';

/**
 * Reads that wait for a quorum to confirm the leader. Those of one turn of the event loop become one read of the core. It starts after all of
 * them have arrived, so its index and its heartbeat round are late enough for each.
 */
export class ReadQueue {
  readonly #start: (id: number) => void;
  readonly #waiting = new Map<number, Waiter<number>>();
  #nextId = 1;
  /** The read that has not started yet. */
  #gathering: Promise<number> | undefined;

  constructor(start: (id: number) => void) {
    this.#start = start;
  }

  /** Resolves with the index that has to be applied before the read is answered. A server that is alone has no round to share. */
  add(isAlone: boolean): Promise<number> {
    this.#gathering ??= new Promise((resolve, reject) => {
      const id = this.#nextId++;
      this.#waiting.set(id, { resolve, reject });
      const startSoon = isAlone ? queueMicrotask : setImmediate;
      startSoon(() => {
        this.#gathering = undefined;
        if (this.#waiting.has(id)) this.#start(id);
      });
    });
    return this.#gathering;
  }

  /** Removes a read that the core has answered. */
  take(id: number): Waiter<number> | undefined {
    const waiter = this.#waiting.get(id);
    this.#waiting.delete(id);
    return waiter;
  }

  failAll(error: Error): void {
    for (const { reject } of this.#waiting.values()) reject(error);
    this.#waiting.clear();
  }
}
