import type { SystemAdapters } from '@lictor/agent/internal';
import type { Clock, Timer } from '@lictor/base';
import { SteadyClock } from '@lictor/base/testing';

type RaftStorage = Parameters<SystemAdapters['wrapStorage']>[0];

interface Pending {
  readonly dueMs: number;
  readonly sequence: number;
  readonly callback: () => void;
  real: Timer;
}

/** A step is shorter than a heartbeat interval, so that messages of one step arrive before the next. */
const STEP_MS = 25;
/** Event-loop turns per step, enough for a call over loopback and what follows from it. */
const TURNS = 12;
/** Limits how often a step waits for the disk, so that continuous writes do not stop the clock. */
const MAX_WAITS = 8;

/**
 * A clock that follows real time and can be moved forward by a test. Agents run as usual, and a test need not wait for hours.
 *
 * 1. `advance` moves in steps of 25 ms. Between them the event loop turns, and writes to the servers' logs are awaited, so that
 *    heartbeats, probes, calls over loopback and disks keep up: moving time causes neither elections nor suspected members. A
 *    second of virtual time takes tens of milliseconds.
 * 2. `jumpWallClock` moves only the wall clock, as when a machine wakes from sleep. It is for hours and days, such as a certificate's life.
 *    Timers are monotonic and not affected. Code that reads the wall clock periodically does so when `advance` fires its timer.
 * 3. The kernel, gRPC's keepalive, socket timeouts and OpenSSL's check of a certificate's validity use real time. After a jump of the
 *    wall clock, sidecars therefore refuse certificates that were issued since.
 */
export class ManualClock implements Clock {
  readonly #base: Clock;
  readonly #pending = new Set<Pending>();
  readonly #writes = new Set<Promise<unknown>>();
  #timeMs: number;
  #aheadMs = 0;
  #wallAheadMs = 0;
  #isAdvancing = false;
  #sequence = 0;

  constructor(base: Clock = new SteadyClock()) {
    this.#base = base;
    this.#timeMs = base.monotonic();
  }

  now(): number {
    return this.#base.now() + this.#wallAheadMs;
  }

  monotonic(): number {
    if (!this.#isAdvancing) this.#timeMs = Math.max(this.#timeMs, this.#base.monotonic() + this.#aheadMs);
    return this.#timeMs;
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const dueMs = this.monotonic() + Math.max(0, delayMs);
    const pending: Pending = { dueMs, sequence: this.#sequence++, callback, real: this.#arm(dueMs, () => this.#onRealTimer(pending)) };
    this.#pending.add(pending);
    return { cancel: () => void this.#remove(pending) };
  }

  /** The number of pending timers. */
  get pendingTimers(): number {
    return this.#pending.size;
  }

  /**
   * Moves time forward by `byMs` and fires due timers. Real time does not count meanwhile, so that a slow machine sees the same times.
   * Calls must not overlap.
   */
  async advance(byMs: number): Promise<void> {
    this.monotonic();
    this.#isAdvancing = true;
    for (let restMs = byMs; restMs > 0; restMs -= STEP_MS) {
      const stepMs = Math.min(STEP_MS, restMs);
      this.#timeMs += stepMs;
      this.#wallAheadMs += stepMs;
      this.#fireDue();
      await this.#settle();
    }
    this.#aheadMs = this.#timeMs - this.#base.monotonic();
    this.#isAdvancing = false;
    for (const pending of this.#pending) {
      pending.real.cancel();
      pending.real = this.#arm(pending.dueMs, () => this.#onRealTimer(pending));
    }
  }

  /** Moves only the wall clock. */
  jumpWallClock(byMs: number): void {
    this.#wallAheadMs += byMs;
  }

  /** Wraps a storage so that time does not advance while it writes. */
  wrapStorage(storage: RaftStorage): RaftStorage {
    const { log } = storage;
    return {
      ...storage,
      log: {
        load: () => log.load(),
        write: (batch) => this.#track(log.write(batch)),
        trim: (index) => this.#track(log.trim(index)),
        clear: () => this.#track(log.clear()),
        close: () => log.close(),
      },
    };
  }

  #track<T>(write: Promise<T>): Promise<T> {
    const ended = write.catch(() => undefined).finally(() => this.#writes.delete(ended));
    this.#writes.add(ended);
    return write;
  }

  /** Waits until the effects of a step have settled. */
  async #settle(): Promise<void> {
    await turns();
    for (let waits = 0; this.#writes.size > 0 && waits < MAX_WAITS; waits++) {
      await Promise.race(this.#writes);
      await turns();
    }
  }

  /** Handles the real timer of a pending one: fires it when it is due, and arms it again when `advance` has held time back. */
  #onRealTimer(pending: Pending): void {
    if (this.monotonic() >= pending.dueMs) this.#fire(pending);
    else pending.real = this.#arm(pending.dueMs, () => this.#onRealTimer(pending));
  }

  #arm(dueMs: number, callback: () => void): Timer {
    return this.#base.setTimer(Math.max(0, dueMs - this.monotonic()), callback);
  }

  /** Fires due timers. Timers that their callbacks set are fired in the next step. */
  #fireDue(): void {
    const nowMs = this.monotonic();
    const due = [...this.#pending].filter(({ dueMs }) => dueMs <= nowMs);
    due.sort((one, other) => one.dueMs - other.dueMs || one.sequence - other.sequence);
    for (const pending of due) this.#fire(pending);
  }

  /** Fires a timer unless another callback has cancelled it. */
  #fire(pending: Pending): void {
    if (!this.#remove(pending)) return;
    pending.callback();
  }

  #remove(pending: Pending): boolean {
    pending.real.cancel();
    return this.#pending.delete(pending);
  }
}

async function turns(): Promise<void> {
  for (let turn = 0; turn < TURNS; turn++) await new Promise((resolve) => setImmediate(resolve));
}
