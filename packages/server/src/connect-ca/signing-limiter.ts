import { type Clock, sleep, type Timer, TokenBucket } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';

/** Requests that arrive together are spread over up to this time. Those that would have to wait longer are refused, as in Consul. */
export const MAX_WAIT_MS = 500;

export interface SigningLimits {
  /** Signatures per second; 0: no limit. */
  readonly csrMaxPerSecond: number;
  /** Signatures at the same time; 0: no limit. Ignored when `csrMaxPerSecond` is set. */
  readonly csrMaxConcurrent: number;
}

interface Waiter {
  readonly start: () => void;
  readonly timer: Timer;
}

/** Limits the processor time for signing: by a token bucket with burst 1, or by a semaphore. */
export class SigningLimiter {
  readonly #clock: Clock;
  #rate: { readonly perSecond: number; readonly bucket: TokenBucket } | undefined;
  #running = 0;
  readonly #waiters = new Set<Waiter>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Runs `work` when the limits allow. @throws LictorError rate-limited */
  async run<Value>(limits: SigningLimits, work: () => Promise<Value>): Promise<Value> {
    if (limits.csrMaxPerSecond > 0) {
      await this.#takeToken(limits.csrMaxPerSecond);
      return work();
    }
    if (limits.csrMaxConcurrent <= 0) return work();
    await this.#enter(limits.csrMaxConcurrent);
    try {
      return await work();
    } finally {
      this.#leave();
    }
  }

  async #takeToken(perSecond: number): Promise<void> {
    const nowMs = this.#clock.monotonic();
    // A changed limit starts with a full bucket, as in Consul.
    if (perSecond !== this.#rate?.perSecond) this.#rate = { perSecond, bucket: new TokenBucket({ perSecond, burst: 1 }) };
    if (this.#rate.bucket.waitMs(nowMs) > MAX_WAIT_MS) throw rateLimited();
    const waitMs = this.#rate.bucket.reserve(nowMs);
    if (waitMs > 0) await sleep(this.#clock, waitMs);
  }

  #enter(limit: number): Promise<void> {
    if (this.#running < limit) {
      this.#running++;
      return Promise.resolve();
    }
    return new Promise((resolve, reject) => {
      const waiter: Waiter = {
        start: () => {
          waiter.timer.cancel();
          this.#waiters.delete(waiter);
          resolve();
        },
        timer: this.#clock.setTimer(MAX_WAIT_MS, () => {
          this.#waiters.delete(waiter);
          reject(rateLimited());
        }),
      };
      this.#waiters.add(waiter);
    });
  }

  /** Gives the slot to the request that has waited longest. */
  #leave(): void {
    const [next] = this.#waiters;
    if (next === undefined) this.#running--;
    else next.start();
  }
}

function rateLimited(): LictorError {
  return new LictorError('rate-limited', 'Rate limit reached, try again later');
}
