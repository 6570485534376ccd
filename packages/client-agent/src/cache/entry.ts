import { isDeepStrictEqual } from 'node:util';
import { type Backoff, backoffMs, type Random } from '@lictor/base';
import type { LictorError, QueryMeta } from '@lictor/protocol/internal';

/** A refresh that answers sooner than this without a change is followed by a pause, because some reads do not block. */
export const UNCHANGED_PAUSE_MS = 1_000;
/** The pauses after failures, as in Consul. They begin to double with the third failure. */
const RETRY: Backoff = { firstMs: 1_000, maxMs: 60_000 };
/** A blocking query without an answer for this long has reached the servers, as in Consul. */
const CONNECTED_AFTER_MS = 31_000;
/** The interval at which a watched entry of a simple type is fetched again, as in Consul. */
export const POLL_MS = 30_000;
/**
 * The polling interval for a prepared query. It is short, because proxies follow the result and have no permission to watch the definition.
 */
export const QUERY_POLL_MS = 5_000;

export interface EntryValue {
  readonly value: unknown;
  readonly meta: QueryMeta;
  /** The monotonic time of the reply, ms. */
  readonly receivedAtMs: number;
}

/**
 * One cached read.
 *
 * - `empty`: no value and no fetch
 * - `fetching`: the first fetch is running
 * - `denied`: the servers refused this token. The next caller asks them again, because the permission may have been granted since
 * - `fresh`: there is a value and no running query (simple types, or between two refreshes, the next of which is due at `retryAtMs`)
 * - `refreshing`: there is a value, and a subscription or a blocking query waits for the next one
 * - `backoff`: there is a value, the last refresh failed, and the next one is due at `retryAtMs`
 * - `expired`: the entry was dropped
 */
export type EntryState =
  | { readonly kind: 'empty' }
  | { readonly kind: 'fetching' }
  | { readonly kind: 'denied' }
  | { readonly kind: 'fresh'; readonly known: EntryValue; readonly retryAtMs: number | undefined }
  | { readonly kind: 'refreshing'; readonly known: EntryValue; readonly sinceMs: number; readonly lostContactAtMs: number | undefined }
  | { readonly kind: 'backoff'; readonly known: EntryValue; readonly retryAtMs: number; readonly lostContactAtMs: number }
  | { readonly kind: 'expired' };

/** The work for the driver after a step. */
export interface EntryEffects {
  /** Start a fetch; above 0 it blocks until the index exceeds this one. */
  readonly fetchMinIndex?: number;
  /** The fetch should block only briefly, because only an answer shows that the servers can be reached again. */
  readonly isProbe?: boolean;
  /** The monotonic time at which the driver calls `retryDue`. */
  readonly wakeAtMs?: number;
  /** The value changed; wake the callers that wait for a change. */
  readonly hasChanged?: boolean;
  /** The first fetch failed; report it to the callers that wait for a first value. */
  readonly failure?: LictorError;
}

const NOTHING: EntryEffects = {};

/**
 * The state machine of a cache entry, without I/O: it takes replies, errors and times, and returns effects. Without a watch an entry that has
 * no value, or whose type is simple, is only fetched for callers.
 */
export class CacheEntry {
  readonly isBackground: boolean;
  #state: EntryState = { kind: 'empty' };
  #failures = 0;
  #lastError: LictorError | undefined;
  #isWatched = false;
  /** The running fetch began before the value was declared out of date, so another one has to follow it. */
  #isOutdated = false;
  #unsubscribedAtMs: number | undefined;
  readonly #random: Random;
  readonly #pollMs: number;

  /** @param pollMs the interval at which a simple type is fetched again while it is watched */
  constructor(isBackground: boolean, random: Random, pollMs = POLL_MS) {
    this.isBackground = isBackground;
    this.#random = random;
    this.#pollMs = pollMs;
  }

  get state(): EntryState {
    return this.#state;
  }

  get known(): EntryValue | undefined {
    return 'known' in this.#state ? this.#state.known : undefined;
  }

  /** The error of the last fetch; undefined after a success. */
  get lastError(): LictorError | undefined {
    return this.#lastError;
  }

  /** True while the next fetch waits because of a failure. `retryNow` starts it at once. */
  get isDelayed(): boolean {
    return this.#state.kind === 'backoff' || (this.#state.kind === 'empty' && this.#isWatched);
  }

  /** The time since the value was last known to be current, ms; 0 while a refresh is connected. */
  ageMs(nowMs: number): number {
    const state = this.#state;
    if (state.kind === 'backoff') return nowMs - state.lostContactAtMs;
    if (state.kind === 'refreshing') {
      if (state.lostContactAtMs === undefined || nowMs - state.sinceMs > CONNECTED_AFTER_MS) return 0;
      return nowMs - state.lostContactAtMs;
    }
    return state.kind === 'fresh' && !this.isBackground ? nowMs - state.known.receivedAtMs : 0;
  }

  /** Handles a caller's request. `refetch` means that the known value is too old for the caller (simple types). */
  request(nowMs: number, refetch: boolean): EntryEffects {
    const state = this.#state;
    if (state.kind === 'empty' || state.kind === 'denied') {
      this.#state = { kind: 'fetching' };
      return { fetchMinIndex: 0 };
    }
    if (refetch && state.kind === 'fresh') {
      this.#state = { kind: 'refreshing', known: state.known, sinceMs: nowMs, lostContactAtMs: undefined };
      return { fetchMinIndex: 0 };
    }
    return NOTHING;
  }

  /** Handles a new watch. */
  watch(nowMs: number): EntryEffects {
    this.#isWatched = true;
    const state = this.#state;
    // The token may have got the permission since, so a new watch waits for the servers' answer.
    if (state.kind === 'denied') this.#lastError = undefined;
    if (state.kind === 'fresh' && !this.isBackground) return this.#keep(state.known, state.known.receivedAtMs + this.#pollMs);
    return this.request(nowMs, false);
  }

  /** Fetches a simple type again, because something that its value depends on has changed. */
  revalidate(nowMs: number): EntryEffects {
    if (this.isBackground) return NOTHING;
    this.#isOutdated = this.#state.kind === 'fetching' || this.#state.kind === 'refreshing';
    return this.request(nowMs, true);
  }

  /** Handles the end of the last watch. */
  endWatch(): void {
    this.#isWatched = false;
  }

  /** Handles the end of the subscription. The next fetch tells whether that was an outage, a denial, or only a move to another server. */
  unsubscribed(nowMs: number): EntryEffects {
    const { known } = this;
    if (known === undefined) return NOTHING;
    const retryAtMs = (this.#unsubscribedAtMs ?? -Infinity) + UNCHANGED_PAUSE_MS;
    this.#unsubscribedAtMs = nowMs;
    this.#state = { kind: 'backoff', known, retryAtMs, lostContactAtMs: nowMs };
    return nowMs < retryAtMs ? { wakeAtMs: retryAtMs } : this.retryNow(nowMs);
  }

  /** @param isSubscribed whether the later values arrive without a fetch */
  reply(nowMs: number, value: unknown, meta: QueryMeta, isSubscribed = false): EntryEffects {
    const state = this.#state;
    if (state.kind !== 'fetching' && state.kind !== 'refreshing') return NOTHING;
    this.#failures = 0;
    this.#lastError = undefined;
    const previous = 'known' in state ? state.known : undefined;
    // An unchanged value stays the same object, so that values derived from it can be cached by identity.
    const isSame = previous !== undefined && this.#isSame(previous, value, meta);
    const known = { value: isSame ? previous.value : value, meta, receivedAtMs: nowMs };
    if (!this.isBackground) {
      const pauseMs = this.#isOutdated ? 0 : this.#pollMs;
      this.#isOutdated = false;
      return { ...this.#keep(known, nowMs + pauseMs), hasChanged: true };
    }
    const hasChanged = !isSame;
    if (isSubscribed) {
      this.#state = { kind: 'refreshing', known, sinceMs: nowMs, lostContactAtMs: undefined };
      return { hasChanged };
    }
    const answeredAtOnce = state.kind === 'refreshing' && nowMs - state.sinceMs < UNCHANGED_PAUSE_MS;
    if (answeredAtOnce && !hasChanged) {
      const retryAtMs = nowMs + UNCHANGED_PAUSE_MS;
      this.#state = { kind: 'fresh', known, retryAtMs };
      return { wakeAtMs: retryAtMs };
    }
    return { ...this.#refresh(nowMs, known, previous), hasChanged };
  }

  error(nowMs: number, error: LictorError): EntryEffects {
    const state = this.#state;
    if (state.kind !== 'fetching' && state.kind !== 'refreshing') return NOTHING;
    this.#lastError = error;
    this.#failures += 1;
    // `not-found` comes from a healthy server, so it must not slow the polling down.
    const isAnswer = !this.isBackground && error.code === 'not-found';
    const retryAtMs =
      nowMs + Math.min(backoffMs(RETRY, this.#failures - 1, this.#random), isAnswer ? this.#pollMs : Number.POSITIVE_INFINITY);
    // The value is dropped after a denial, because a token that has lost the permission must not read it any longer.
    const isDenied = error.code === 'permission-denied';
    if (isDenied || state.kind === 'fetching') {
      this.#state = { kind: isDenied ? 'denied' : 'empty' };
      return this.#isWatched ? { failure: error, wakeAtMs: retryAtMs } : { failure: error };
    }
    if (!this.isBackground) return { ...this.#keep(state.known, retryAtMs), failure: error };
    const lostContactAtMs = state.lostContactAtMs ?? nowMs;
    this.#state = { kind: 'backoff', known: state.known, retryAtMs, lostContactAtMs };
    return { wakeAtMs: retryAtMs };
  }

  retryDue(nowMs: number): EntryEffects {
    const state = this.#state;
    if (state.kind === 'empty' || state.kind === 'denied') return this.#isWatched ? this.request(nowMs, false) : NOTHING;
    if (state.kind !== 'backoff' && state.kind !== 'fresh') return NOTHING;
    if (state.retryAtMs === undefined || nowMs < state.retryAtMs) return NOTHING;
    if (state.kind === 'backoff') return this.retryNow(nowMs);
    if (!this.isBackground) return this.request(nowMs, this.#isWatched);
    this.#state = { kind: 'refreshing', known: state.known, sinceMs: nowMs, lostContactAtMs: undefined };
    return { fetchMinIndex: state.known.meta.index };
  }

  /** New servers were found, so a fetch that waits because of a failure starts at once. */
  retryNow(nowMs: number): EntryEffects {
    const state = this.#state;
    if (state.kind === 'empty' && this.#isWatched) return this.request(nowMs, false);
    if (state.kind !== 'backoff') return NOTHING;
    const { known, lostContactAtMs } = state;
    this.#state = { kind: 'refreshing', known, sinceMs: nowMs, lostContactAtMs };
    return { fetchMinIndex: known.meta.index, isProbe: true };
  }

  expire(): void {
    this.#state = { kind: 'expired' };
  }

  #isSame(previous: EntryValue, value: unknown, meta: QueryMeta): boolean {
    if (!this.isBackground) return this.#isWatched && isDeepStrictEqual(previous.value, value);
    if (previous.meta.index !== meta.index) return false;
    // The permissions of a token from another datacenter change without an index, and the value with them.
    return isDeepStrictEqual(previous.value, value);
  }

  /** Keeps the value of a simple type. It is fetched again at `refetchAtMs` for a watch only. */
  #keep(known: EntryValue, refetchAtMs: number): EntryEffects {
    const retryAtMs = this.#isWatched ? refetchAtMs : undefined;
    this.#state = { kind: 'fresh', known, retryAtMs };
    return retryAtMs === undefined ? NOTHING : { wakeAtMs: retryAtMs };
  }

  #refresh(nowMs: number, known: EntryValue, previous: EntryValue | undefined): EntryEffects {
    this.#state = { kind: 'refreshing', known, sinceMs: nowMs, lostContactAtMs: undefined };
    // After a restore the servers' indexes begin again below the known one, so the next query does not block.
    const wentBack = previous !== undefined && known.meta.index < previous.meta.index;
    return { fetchMinIndex: wentBack ? 0 : known.meta.index };
  }
}
