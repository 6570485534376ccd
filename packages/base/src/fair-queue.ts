import type { Clock } from './ports/clock.ts';

export interface FairQueueLimits {
  /** What all callers may hold together, before those that hold something have to wait. */
  readonly sharedBytes: number;
  /** What all callers may hold together, before those that hold nothing have to wait too. */
  readonly maxBytes: number;
  /** What one caller may hold when it begins. That grows as its requests end, like TCP's slow start. Default: no limit of its own. */
  readonly initialBytes?: number;
  /** A request of at most this size never waits while its caller holds nothing. */
  readonly smallBytes: number;
  /** The time after which an admitted request no longer counts, so that one that waits for its client or a leader holds up no other. */
  readonly holdMs: number;
  readonly waitMs: number;
  readonly maxWaitingPerCaller: number;
}

/** What an admitted request holds. */
export interface Permit {
  /** Replaces the estimated size by the real one. */
  resize(bytes: number): void;
  /** Later calls have no effect. */
  release(): void;
}

interface Caller {
  readonly name: string;
  bytes: number;
  windowBytes: number;
  readonly waiting: Waiter[];
}

interface Waiter {
  readonly bytes: number;
  readonly sinceMs: number;
  readonly resolve: (permit: Permit | undefined) => void;
}

interface Hold {
  readonly caller: Caller;
  readonly sinceMs: number;
  bytes: number;
}

const EXPIRY_CHECK_MS = 250;
/** A caller's window grows by this share of each request that ends. */
const WINDOW_GROWTH = 1 / 16;

/**
 * Limits the bytes that requests hold at once, and shares them between callers.
 *
 * 1. The requests of one caller are admitted in their order.
 * 2. Waiting callers take turns, and a caller that holds nothing does not wait for those that hold something.
 * 3. Any single request is admitted in the end, however large it is.
 */
export class FairQueue {
  readonly #limits: FairQueueLimits;
  readonly #clock: Clock;
  readonly #callers = new Map<string, Caller>();
  /** The callers with waiting requests, in the order of their turns. */
  readonly #turns = new Set<Caller>();
  /** The oldest comes first. */
  readonly #holds = new Set<Hold>();
  #bytes = 0;
  #isExpiring = false;

  constructor(limits: FairQueueLimits, clock: Clock) {
    this.#limits = limits;
    this.#clock = clock;
  }

  /** Returns a promise only when the request has to wait. It resolves with undefined when the request is shed. */
  admit(name: string, bytes: number): Permit | Promise<Permit | undefined> {
    const caller = this.#callers.get(name) ?? { name, bytes: 0, windowBytes: this.#limits.initialBytes ?? Infinity, waiting: [] };
    this.#callers.set(name, caller);
    const isNext = caller.waiting.length === 0 && (this.#turns.size === 0 || caller.bytes === 0);
    if (isNext && isWithinWindow(caller, bytes) && this.#fits(caller, bytes)) return this.#grant(caller, bytes);
    if (caller.waiting.length >= this.#limits.maxWaitingPerCaller) return Promise.resolve(undefined);
    this.#turns.add(caller);
    if (!this.#isExpiring) this.#expireLater();
    return new Promise((resolve) => {
      // The callers before this one may wait only for their own windows.
      if (caller.waiting.push({ bytes, sinceMs: this.#clock.monotonic(), resolve }) === 1 && this.#fits(caller, bytes))
        this.#admitWaiting();
    });
  }

  #fits(caller: Caller, bytes: number): boolean {
    const { sharedBytes, maxBytes, smallBytes } = this.#limits;
    return caller.bytes === 0 ? bytes <= smallBytes || this.#bytes < maxBytes : this.#bytes + bytes <= sharedBytes;
  }

  #grant(caller: Caller, bytes: number): Permit {
    const hold: Hold = { caller, bytes: 0, sinceMs: this.#clock.monotonic() };
    this.#holds.add(hold);
    this.#resize(hold, bytes);
    return { resize: (real) => this.#resize(hold, real), release: () => this.#release(hold) };
  }

  #resize(hold: Hold, bytes: number): void {
    if (!this.#holds.has(hold)) return;
    hold.caller.bytes += bytes - hold.bytes;
    this.#bytes += bytes - hold.bytes;
    hold.bytes = bytes;
  }

  #release(hold: Hold): void {
    hold.caller.windowBytes += WINDOW_GROWTH * hold.bytes;
    this.#resize(hold, 0);
    if (!this.#holds.delete(hold)) return;
    this.#forgetIfIdle(hold.caller);
    if (this.#turns.size > 0) this.#admitWaiting();
  }

  /** A caller that is served goes to the end of the set, where this loop meets it again. */
  #admitWaiting(): void {
    let isBlocked = false;
    for (const caller of this.#turns) {
      const [next] = caller.waiting;
      if (next === undefined || !isWithinWindow(caller, next.bytes)) continue;
      if ((isBlocked && caller.bytes > 0) || !this.#fits(caller, next.bytes)) {
        // The room that becomes free is saved for this request, or smaller ones would always take it.
        isBlocked = true;
        continue;
      }
      caller.waiting.shift();
      this.#turns.delete(caller);
      if (caller.waiting.length > 0) this.#turns.add(caller);
      next.resolve(this.#grant(caller, next.bytes));
    }
  }

  /** Times are checked only while a request waits, so that the others pay for no timer. */
  #expireLater(): void {
    this.#isExpiring = true;
    this.#clock.setTimer(EXPIRY_CHECK_MS, () => this.#expire());
  }

  #expire(): void {
    const { holdMs, waitMs } = this.#limits;
    const nowMs = this.#clock.monotonic();
    for (const caller of this.#turns) {
      while (nowMs - (caller.waiting[0]?.sinceMs ?? nowMs) >= waitMs) caller.waiting.shift()?.resolve(undefined);
      if (caller.waiting.length === 0) this.#turns.delete(caller);
      this.#forgetIfIdle(caller);
    }
    for (const hold of this.#holds) {
      if (nowMs - hold.sinceMs < holdMs) break;
      this.#release(hold);
    }
    this.#admitWaiting();
    this.#isExpiring = false;
    if (this.#turns.size > 0) this.#expireLater();
  }

  #forgetIfIdle(caller: Caller): void {
    if (caller.bytes === 0 && caller.waiting.length === 0) this.#callers.delete(caller.name);
  }
}

function isWithinWindow(caller: Caller, bytes: number): boolean {
  return caller.bytes === 0 || caller.bytes + bytes <= caller.windowBytes;
}
