export interface BucketRate {
  /** The tokens that are added in a second. */
  readonly perSecond: number;
  /** The tokens that the bucket holds when it is full. */
  readonly burst: number;
}

const TOKENS = 0;
const FILLED_MS = 1;
/** The level of a bucket that has not been used. */
export const FULL_BUCKET: readonly number[] = [Number.POSITIVE_INFINITY, 0];

/** Limits a rate. The bucket starts full, and its methods take the time of a monotonic clock in ms. */
export class TokenBucket {
  readonly #rate: BucketRate;
  readonly #level: number[] | Float64Array;

  /**
   * @param rate is read at each call, so an object with getters can follow a reload
   * @param level Where the bucket keeps its state, which other threads may share. It begins as `FULL_BUCKET`
   */
  constructor(rate: BucketRate, level: number[] | Float64Array = [...FULL_BUCKET]) {
    this.#level = level;
    this.#rate = rate;
  }

  /** Takes a token if there is one. @returns whether there was one */
  take(nowMs: number): boolean {
    if (this.#refill(nowMs) < 1) return false;
    this.#level[TOKENS]!--;
    return true;
  }

  /** Returns the tokens that the bucket holds now. It takes none. */
  available(nowMs: number): number {
    return this.#refill(nowMs);
  }

  /** Returns the time in ms until there is a token, or 0 when there is one now. It takes none. */
  waitMs(nowMs: number): number {
    const tokens = this.#refill(nowMs);
    return tokens >= 1 ? 0 : ((1 - tokens) * 1000) / this.#rate.perSecond;
  }

  /** Takes the next token in advance, so that later callers wait longer. @returns the time in ms until the caller may use it */
  reserve(nowMs: number): number {
    const waitMs = this.waitMs(nowMs);
    this.#level[TOKENS]!--;
    return waitMs;
  }

  /** Returns the tokens that the bucket holds now. */
  #refill(nowMs: number): number {
    const { perSecond, burst } = this.#rate;
    const level = this.#level;
    const added = level[TOKENS] === Number.POSITIVE_INFINITY ? 0 : ((nowMs - level[FILLED_MS]!) * perSecond) / 1000;
    level[FILLED_MS] = nowMs;
    return (level[TOKENS] = Math.min(burst, level[TOKENS]! + added));
  }
}
