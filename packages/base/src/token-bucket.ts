export interface BucketRate {
  /** The tokens that are added in a second. */
  readonly perSecond: number;
  /** The tokens that the bucket holds when it is full. */
  readonly burst: number;
}

/** Limits a rate. The bucket starts full, and its methods take the time of a monotonic clock in ms. */
export class TokenBucket {
  readonly #rate: BucketRate;
  #tokens = Number.POSITIVE_INFINITY;
  #filledMs: number | undefined;

  /** @param rate is read at each call, so an object with getters can follow a reload */
  constructor(rate: BucketRate) {
    this.#rate = rate;
  }

  /** Takes a token if there is one. @returns whether there was one */
  take(nowMs: number): boolean {
    this.#refill(nowMs);
    if (this.#tokens < 1) return false;
    this.#tokens--;
    return true;
  }

  /** Returns the time in ms until there is a token, or 0 when there is one now. It takes none. */
  waitMs(nowMs: number): number {
    this.#refill(nowMs);
    return this.#tokens >= 1 ? 0 : ((1 - this.#tokens) * 1000) / this.#rate.perSecond;
  }

  /** Takes the next token in advance, so that later callers wait longer. @returns the time in ms until the caller may use it */
  reserve(nowMs: number): number {
    const waitMs = this.waitMs(nowMs);
    this.#tokens--;
    return waitMs;
  }

  #refill(nowMs: number): void {
    const { perSecond, burst } = this.#rate;
    this.#tokens = Math.min(burst, this.#tokens + ((nowMs - (this.#filledMs ?? nowMs)) * perSecond) / 1000);
    this.#filledMs = nowMs;
  }
}
