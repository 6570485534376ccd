import { hash } from 'node:crypto';
import { Counter, type Counters, locked, MAX_VALUES, OWN_COUNTERS, TOTAL } from './counter.ts';

/** What a thread needs to use a table. The system gives these buffers memory only where they are written. */
export interface TableMemory {
  readonly common: SharedArrayBuffer;
  /** For each row, the thread's share of the total and the number of its `Counter` objects. */
  readonly own: SharedArrayBuffer;
}

/** A key belongs to one set, and may be in any of its ways. Rows are ordered by way, so that few keys touch few pages. */
const SETS = 512;
const WAYS = 128;
const ROWS = SETS * WAYS;

/** A row has 16 bytes of integers (the total, the lock and the holders), the hash of its key, and its values. */
const ROW_FLOATS = 3 + MAX_VALUES;
const ROW_INTEGERS = 2 * ROW_FLOATS;
const HOLDERS = 2;
const KEY = 2;
const VALUES = 3;
/** The lock for opening rows follows the last row. */
const TABLE_LOCK = ROWS * ROW_INTEGERS;

/**
 * Keeps counters in memory that the threads of a process share, so that a thread finds a counter by its key without asking another.
 *
 * 1. A row is free again when the last `Counter` of it has been collected, in all threads.
 * 2. When a key's set is full, which begins at about 50,000 counters, each thread counts that key by itself.
 */
export class CounterTable {
  readonly #common: SharedArrayBuffer;
  readonly #integers: Int32Array;
  readonly #floats: Float64Array;
  readonly #own: Int32Array;
  readonly #collected = new FinalizationRegistry<number>((row) => this.#hold(row, -1));

  /** @param memory From `memoryForThread` of the first table. Default: a new table */
  constructor(memory: TableMemory = { common: new SharedArrayBuffer((ROWS * ROW_FLOATS + 1) * 8), own: ownMemory() }) {
    this.#common = memory.common;
    this.#integers = new Int32Array(memory.common);
    this.#floats = new Float64Array(memory.common);
    this.#own = new Int32Array(memory.own);
  }

  within(name: string): Counters {
    return { open: (key, initial = []) => this.#open(`${name}\0${key}`, initial), within: (inner) => this.within(`${name}\0${inner}`) };
  }

  memoryForThread(): TableMemory {
    return { common: this.#common, own: ownMemory() };
  }

  /** Gives back all that a thread has counted and held. The thread must have ended. */
  release(memory: TableMemory): void {
    const own = new Int32Array(memory.own);
    for (let row = 0; row < ROWS; row++) {
      const held = own[2 * row + 1]!;
      if (held === 0) continue;
      Atomics.sub(this.#integers, row * ROW_INTEGERS + TOTAL, own[2 * row]!);
      Atomics.sub(this.#integers, row * ROW_INTEGERS + HOLDERS, held);
      Atomics.notify(this.#integers, row * ROW_INTEGERS + TOTAL);
    }
  }

  #open(key: string, initial: readonly number[]): Counter {
    const digest = hash('sha256', key, 'buffer');
    const row = locked(this.#integers, TABLE_LOCK, () => this.#takeRow(digest.readUInt16BE(6) % SETS, digest.readUIntBE(0, 6), initial));
    if (row === undefined) return OWN_COUNTERS.open(key, initial);
    const counter = new Counter({
      common: this.#integers.subarray(row * ROW_INTEGERS, row * ROW_INTEGERS + HOLDERS),
      share: this.#own.subarray(2 * row, 2 * row + 1),
      values: this.#floats.subarray(row * ROW_FLOATS + VALUES, row * ROW_FLOATS + VALUES + initial.length),
    });
    this.#collected.register(counter, row);
    return counter;
  }

  /** Holds the row that has the key, or else the first free one of the set. */
  #takeRow(set: number, key: number, initial: readonly number[]): number | undefined {
    let free: number | undefined;
    for (let row = set; row < ROWS; row += SETS) {
      const rowKey = this.#floats[row * ROW_FLOATS + KEY];
      if (Atomics.load(this.#integers, row * ROW_INTEGERS + HOLDERS) === 0) free ??= row;
      else if (rowKey === key) return this.#hold(row, 1);
      // Ways fill in order, so none after one that was never used has a key.
      if (rowKey === 0) break;
    }
    if (free === undefined) return undefined;
    this.#floats.set([key, ...initial], free * ROW_FLOATS + KEY);
    return this.#hold(free, 1);
  }

  #hold(row: number, change: number): number {
    // What a thread has left in a row that it no longer holds must not count for the row's next key.
    if ((this.#own[2 * row + 1]! += change) === 0)
      Atomics.sub(this.#integers, row * ROW_INTEGERS + TOTAL, Atomics.exchange(this.#own, 2 * row, 0));
    Atomics.add(this.#integers, row * ROW_INTEGERS + HOLDERS, change);
    return row;
  }
}

function ownMemory(): SharedArrayBuffer {
  return new SharedArrayBuffer(ROWS * 2 * 4);
}
