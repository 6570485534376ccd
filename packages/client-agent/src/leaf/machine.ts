import { type Backoff, backoffMs, type Random } from '@lictor/base';

/** A leaf is renewed at a random point in this part of its life, as in Consul. */
const RENEW_FROM = 0.6;
const RENEW_TO = 0.9;
/** After a rate limit a renewal follows at a random time within this window. A first leaf only backs off, since a proxy waits for it. */
const RATE_LIMIT_WINDOW_MS = 30_000;
const RETRY: Backoff = { firstMs: 1_000, maxMs: 60_000, jitter: 0.5 };
/** The pause between leaves that are due as soon as they arrive, because this clock and the signer's disagree. */
const REPEAT: Backoff = { firstMs: 5_000, maxMs: 300_000 };

export interface LeafValidity {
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
 * - `valid`: the leaf is in use until `renewAtMs`. One whose validity has not begun is replaced at once, because no peer accepts it
 */
export type LeafState =
  | { readonly kind: 'none'; readonly retryAtMs: number }
  | { readonly kind: 'signing'; readonly life: LeafValidity | undefined }
  | { readonly kind: 'valid'; readonly life: LeafValidity; readonly renewAtMs: number };

export class LeafMachine {
  readonly #random: Random;
  readonly #rootSpreadMs: number;
  #state: LeafState = { kind: 'none', retryAtMs: 0 };
  #failures = 0;
  /** The renewals since a tick has last found a leaf that was not due. */
  #renewals = 0;
  #pausedUntilMs = 0;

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
    if (state.kind === 'none') return isWatched && isPauseOver(state.retryAtMs, nowMs, RETRY) && this.request();
    if (state.kind !== 'valid') return false;
    const { life, renewAtMs } = state;
    // After a failure `renewAtMs` follows from this clock, which may have been ahead.
    if (nowMs >= life.validFromMs && nowMs < Math.min(renewAtMs, timeAt(RENEW_TO, life))) {
      this.#renewals = 0;
      this.#pausedUntilMs = 0;
      return false;
    }
    if (!isPauseOver(this.#pausedUntilMs, nowMs, REPEAT)) return false;
    this.#pausedUntilMs = this.#renewals === 0 ? 0 : nowMs + backoffMs(REPEAT, this.#renewals, this.#random);
    this.#state = { kind: 'signing', life };
    return true;
  }

  signed(life: LeafValidity): void {
    this.#failures = 0;
    if (this.#state.kind === 'signing' && this.#state.life !== undefined) this.#renewals += 1;
    const share = RENEW_FROM + this.#random.float() * (RENEW_TO - RENEW_FROM);
    this.#state = { kind: 'valid', life, renewAtMs: timeAt(share, life) };
  }

  failed(nowMs: number, isRateLimited: boolean): void {
    const life = this.#state.kind === 'signing' ? this.#state.life : undefined;
    this.#failures += 1;
    const delayMs =
      isRateLimited && life !== undefined ? this.#random.float() * RATE_LIMIT_WINDOW_MS : backoffMs(RETRY, this.#failures, this.#random);
    const retryAtMs = nowMs + delayMs;
    this.#pausedUntilMs = retryAtMs;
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

function timeAt(share: number, { validFromMs, validUntilMs }: LeafValidity): number {
  return validFromMs + share * (validUntilMs - validFromMs);
}

/** A time beyond the longest pause means that the clock was set back. */
function isPauseOver(untilMs: number, nowMs: number, { maxMs }: Backoff): boolean {
  return nowMs >= untilMs || untilMs - nowMs > maxMs;
}
