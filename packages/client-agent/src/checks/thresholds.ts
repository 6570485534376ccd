import type { CheckUpdateStatus } from '@lictor/api';

export interface ThresholdOptions {
  readonly successBeforePassing: number;
  /** The failures before warning; 0 means `failuresBeforeCritical`. */
  readonly failuresBeforeWarning: number;
  readonly failuresBeforeCritical: number;
}

/**
 * Turns results into statuses: a number of successes in a row leads to passing, and numbers of failures in a row to warning and critical.
 * The first result counts at once, because a new check has no status to protect.
 */
export class Thresholds {
  readonly #options: ThresholdOptions;
  #successes: number;
  #failures: number;

  constructor(options: ThresholdOptions) {
    const warning = options.failuresBeforeWarning === 0 ? options.failuresBeforeCritical : options.failuresBeforeWarning;
    this.#options = { ...options, failuresBeforeWarning: warning };
    this.#successes = options.successBeforePassing;
    this.#failures = options.failuresBeforeCritical;
  }

  /** The status to publish after `result`; undefined when the published one stays. */
  next(result: CheckUpdateStatus): CheckUpdateStatus | undefined {
    if (result !== 'critical') {
      this.#successes += 1;
      this.#failures = 0;
      return this.#successes >= this.#options.successBeforePassing ? result : undefined;
    }
    this.#failures += 1;
    this.#successes = 0;
    if (this.#failures >= this.#options.failuresBeforeCritical) return 'critical';
    return this.#failures >= this.#options.failuresBeforeWarning ? 'warning' : undefined;
  }
}
