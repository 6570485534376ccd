import type { Counter } from '../counters/counter.ts';

/**
 * The calls that wait for a cluster's first host or for a free connection.
 *
 * 1. The calls of one thread proceed in the order of their arrival.
 * 2. Threads with waiting calls take turns, so that a busy thread cannot keep a limited connection to itself.
 */
export class CallQueue {
  readonly #calls = new Set<() => void>();
  readonly #waiting: Counter;
  readonly #active: Counter;
  readonly #isReady: () => boolean;
  #isAwaitingTurn = false;

  /** @param active The count of the calls in progress, on which the threads wait */
  constructor(waiting: Counter, active: Counter, isReady: () => boolean) {
    this.#waiting = waiting;
    this.#active = active;
    this.#isReady = isReady;
  }

  /** Whether no thread has a waiting call. */
  get isEmpty(): boolean {
    return this.#waiting.total === 0;
  }

  /** Queues a call, which is removed and run when the cluster is ready. @returns false when `limit` calls wait already */
  add(proceed: () => void, limit = Infinity): boolean {
    if (!this.#waiting.tryAdd(limit)) return false;
    this.#calls.add(proceed);
    this.#awaitTurn();
    return true;
  }

  delete(proceed: () => void): void {
    if (this.#calls.delete(proceed)) this.#waiting.add(-1);
  }

  /** Resumes waiting calls. This is deferred so that the pool has taken the connection back before the next request asks for one. */
  wake(): void {
    if (this.#waiting.total > this.#calls.size) this.#active.giveTurn();
    else if (this.#calls.size > 0) queueMicrotask(() => this.#resume());
  }

  #resume(): void {
    for (const proceed of this.#calls) {
      if (!this.#isReady()) break;
      this.delete(proceed);
      proceed();
    }
    this.#awaitTurn();
  }

  /** Another thread may have freed a connection before this one stood in line, so the cluster is asked afterwards. */
  #awaitTurn(): void {
    if (this.#calls.size > 0 && !this.#isAwaitingTurn) {
      this.#isAwaitingTurn = true;
      this.#active.awaitTurn(() => {
        this.#isAwaitingTurn = false;
        this.#resume();
      });
    }
    if (this.#isReady()) this.wake();
  }
}
