import { type Backoff, backoffMs } from '@lictor/base';
import type { Random } from '@lictor/protocol';

/** A leaf is renewed at a random point in this part of its life, as in Consul. */
const RENEW_FROM = 0.6;
const RENEW_TO = 0.9;
/** After a rate limit a renewal follows at a random time within this window. A first leaf only backs off, since a proxy waits for it. */
const RATE_LIMIT_WINDOW_MS = 30_000;
const RETRY: Backoff = { firstMs: 1_000, maxMs: 60_000, jitter: 0.5 };

export interface LeafLife {
  /** The start of validity in wall-clock time, ms. */
  readonly validFromMs: number;
  readonly validUntilMs: number;
  /** The root that was active when the leaf was signed. */
  readonly rootId: string;
}

/**
 * When a leaf is renewed. All times are wall-clock times, so that the next tick notices a laptop that slept or a clock that was set.
 *
 * - `none`: there is no leaf. The next caller requests one, and `tick` does so for a watch from `retryAtMs` on
 * - `signing`: a request is running; `life` is that of the leaf in use
 * - `valid`: the leaf is in use until `renewAtMs`
 */
export type LeafState =
  | { readonly kind: 'none'; readonly retryAtMs: number }
  | { readonly kind: 'signing'; readonly life: LeafLife | undefined }
  | { readonly kind: 'valid'; readonly life: LeafLife; readonly renewAtMs: number };

export class LeafMachine {
  readonly #random: Random;
  readonly #rootSpreadMs: number;
  #state: LeafState = { kind: 'none', retryAtMs: 0 };
  #failures = 0;

  constructor(random: Random, rootSpreadMs: number) {
    this.#random = random;
    this.#rootSpreadMs = rootSpreadMs;
  }

  get state(): LeafState {
    return this.#state;
  }

  /** Returns true when signing should start now; the caller reports the result by `signed` or `failed`. */
  request(): boolean {
    if (this.#state.kind !== 'none') return false;
    this.#state = { kind: 'signing', life: undefined };
    return true;
  }

  /** Called every few seconds. Returns true when signing should start now. */
  tick(nowMs: number, isWatched = false): boolean {
    const state = this.#state;
    if (state.kind === 'none') {
      // A time beyond the longest pause means that the clock was set back.
      const isDue = nowMs >= state.retryAtMs || state.retryAtMs - nowMs > RETRY.maxMs;
      return isWatched && isDue && this.request();
    }
    if (state.kind !== 'valid' || nowMs < state.renewAtMs) return false;
    this.#state = { kind: 'signing', life: state.life };
    return true;
  }

  signed(life: LeafLife): void {
    this.#failures = 0;
    const share = RENEW_FROM + this.#random.float() * (RENEW_TO - RENEW_FROM);
    this.#state = { kind: 'valid', life, renewAtMs: life.validFromMs + share * (life.validUntilMs - life.validFromMs) };
  }

  failed(nowMs: number, isRateLimited: boolean): void {
    const life = this.#state.kind === 'signing' ? this.#state.life : undefined;
    this.#failures += 1;
    const delayMs =
      isRateLimited && life !== undefined ? this.#random.float() * RATE_LIMIT_WINDOW_MS : backoffMs(RETRY, this.#failures, this.#random);
    const retryAtMs = nowMs + delayMs;
    this.#state = life === undefined ? { kind: 'none', retryAtMs } : { kind: 'valid', life, renewAtMs: retryAtMs };
  }

  /** Reports a new active root. The renewals of all agents are spread over time, to limit the load on the servers. */
  rootChanged(nowMs: number, rootId: string): void {
    const state = this.#state;
    if (state.kind !== 'valid' || state.life.rootId === rootId) return;
    const atMs = nowMs + this.#random.float() * this.#rootSpreadMs;
    this.#state = { ...state, renewAtMs: Math.min(state.renewAtMs, atMs) };
  }
}
