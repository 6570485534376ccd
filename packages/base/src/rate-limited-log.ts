import type { Clock } from './ports/clock.ts';
import type { LogFields, Logger } from './ports/logger.ts';
import { TokenBucket } from './token-bucket.ts';

/**
 * Limits error lines that any host on the network can cause: a burst, then five a second. The next line tells how many were
 * suppressed.
 */
export class RateLimitedLog {
  readonly #logger: Logger;
  readonly #clock: Clock;
  readonly #bucket = new TokenBucket({ perSecond: 5, burst: 50 });
  #suppressed = 0;

  constructor(logger: Logger, clock: Clock) {
    this.#logger = logger;
    this.#clock = clock;
  }

  error(message: string, fields: LogFields): void {
    if (!this.#bucket.take(this.#clock.monotonic())) {
      this.#suppressed++;
      return;
    }
    this.#logger.error(message, this.#suppressed > 0 ? { ...fields, suppressed: this.#suppressed } : fields);
    this.#suppressed = 0;
  }
}
