import { hasThreadEnded, ownThreadId } from '@lictor/base/system';

/** Gives out the counters that limits read. Threads that open the same key get the same counter. */
export interface Counters {
  /** @param initial The counter's `values`, unless it is in use already. There are at most `MAX_VALUES` */
  open(key: string, initial?: readonly number[]): Counter;
  /** Returns counters whose keys are apart from those of any other name. */
  within(name: string): Counters;
}

/** The memory of one counter. Its thread's share is kept apart, so that it can be given back when the thread dies. */
export interface CounterCells {
  /** The total and the lock. */
  readonly common: Int32Array;
  readonly share: Int32Array;
  readonly values: Float64Array;
}

export const MAX_VALUES = 6;
export const TOTAL = 0;
export const LOCK = 1;

/** A lock is held for a microsecond. One that stays for this long belongs to a thread that has ended or has no processor. */
const LOCK_WAIT_MS = 5;
/** Where the system does not tell whether a thread has ended, it counts as ended after this many waits. A paused process adds only one. */
const MAX_BLIND_WAITS = 400;
/** A thread in line looks again after this time, because a thread that died may have been given the turn. */
const TURN_TIMEOUT_MS = 1000;

/** The counters of a runtime that no other thread serves. */
export const OWN_COUNTERS: Counters = {
  open: (_key, initial = []) => new Counter({ common: new Int32Array(2), share: new Int32Array(1), values: Float64Array.from(initial) }),
  within: () => OWN_COUNTERS,
};

/** A count of things in progress, with a few other numbers that belong to it. All threads of a process may use it at once. */
export class Counter {
  /** Any thread may read one value. A change that depends on what was read needs `locked`. */
  readonly values: Float64Array;
  readonly #common: Int32Array;
  readonly #share: Int32Array;

  constructor({ common, share, values }: CounterCells) {
    this.#common = common;
    this.#share = share;
    this.values = values;
  }

  /** The count of all threads. */
  get total(): number {
    return Atomics.load(this.#common, TOTAL);
  }

  add(amount: number): void {
    Atomics.add(this.#common, TOTAL, amount);
    this.#share[0]! += amount;
  }

  /** Adds one unless the total has reached the limit. @returns whether it has added */
  tryAdd(limit: number): boolean {
    for (let seen = this.total; seen < limit; seen = this.total) {
      if (Atomics.compareExchange(this.#common, TOTAL, seen, seen + 1) !== seen) continue;
      this.#share[0]!++;
      return true;
    }
    return false;
  }

  /** Runs short work while no other thread does so for this counter. */
  locked<T>(work: () => T): T {
    return locked(this.#common, LOCK, work);
  }

  /** Puts this thread in line, and calls back when it has been given the turn, or for no reason. Without other threads it never does. */
  awaitTurn(onTurn: () => void): void {
    if (!(this.#common.buffer instanceof SharedArrayBuffer)) return;
    void Promise.resolve(Atomics.waitAsync(this.#common, TOTAL, this.total, TURN_TIMEOUT_MS).value).then(onTurn);
  }

  /** Gives the turn to the thread that has been in line for the longest time. */
  giveTurn(): void {
    Atomics.notify(this.#common, TOTAL, 1);
  }
}

/** The cell of a lock has the ID of the thread that holds it, or 0. Only the lock of a thread that has ended is taken over. */
export function locked<T>(cells: Int32Array, at: number, work: () => T): T {
  const self = ownThreadId();
  let expected = 0;
  for (let waits = 0; ; ) {
    const owner = Atomics.compareExchange(cells, at, expected, self);
    if (owner === expected) break;
    waits = owner !== 0 && Atomics.wait(cells, at, owner, LOCK_WAIT_MS) === 'timed-out' ? waits + 1 : 0;
    // A lock with this thread's own ID was left by an ended thread, whose ID the system has used again.
    expected = waits > 0 && (owner === self || (hasThreadEnded(owner) ?? waits >= MAX_BLIND_WAITS)) ? owner : 0;
  }
  try {
    return work();
  } finally {
    Atomics.compareExchange(cells, at, self, 0);
    Atomics.notify(cells, at, 1);
  }
}
