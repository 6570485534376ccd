import type { CheckUpdateStatus } from '@lictor/api/internal';
import { type Clock, type Logger, messageOf, type Random, type Timer } from '@lictor/base';
import type { CheckRunner, Probe, Publish } from './runner.ts';

/** The shortest interval; shorter ones are raised to it. */
export const MIN_INTERVAL_MS = 1_000;

export interface PeriodicOptions {
  readonly checkId: string;
  readonly intervalMs: number;
  readonly thresholds: ThresholdOptions;
  readonly probe: Probe;
  readonly publish: Publish;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/**
 * Runs the first probe at a random point of the first interval. Each interval begins when a probe ends, so that a slow target never has two
 * probes at once.
 */
export class PeriodicCheck implements CheckRunner {
  readonly #options: PeriodicOptions;
  readonly #thresholds: Thresholds;
  readonly #intervalMs: number;
  #timer: Timer | undefined;
  #running: AbortController | undefined;
  #isStopped = false;
  /** Set when `runNow` is called during a probe, which may have read an older state of the target. */
  #isAgainDue = false;

  constructor(options: PeriodicOptions) {
    this.#options = options;
    this.#thresholds = new Thresholds(options.thresholds);
    this.#intervalMs = Math.max(MIN_INTERVAL_MS, options.intervalMs);
    if (options.intervalMs < MIN_INTERVAL_MS) {
      options.logger.warn('check has interval below minimum', { check: options.checkId, minimum_interval: '1s' });
    }
  }

  start(): void {
    this.#schedule(this.#options.random.float() * this.#intervalMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#running?.abort(new Error('check stopped'));
  }

  runNow(): void {
    if (this.#isStopped) return;
    if (this.#running === undefined) void this.#run();
    else this.#isAgainDue = true;
  }

  /** Probes at once. The next probe is at a random point again, so that the checks of an agent do not run in step. */
  async runEarly(): Promise<void> {
    if (!this.#isStopped && this.#running === undefined) await this.#run(this.#options.random.float() * this.#intervalMs);
  }

  #schedule(delayMs: number): void {
    this.#timer = this.#options.clock.setTimer(delayMs, () => void this.#run());
  }

  #run(pauseMs = this.#intervalMs): Promise<void> {
    this.#timer?.cancel();
    this.#isAgainDue = false;
    const running = new AbortController();
    this.#running = running;
    return this.#probe(running.signal).finally(() => {
      this.#running = undefined;
      if (this.#isStopped) return;
      if (this.#isAgainDue) void this.#run();
      else this.#schedule(pauseMs);
    });
  }

  async #probe(signal: AbortSignal): Promise<void> {
    const { checkId, probe, publish, logger } = this.#options;
    const result = await probe(signal).catch((error: unknown) => ({
      status: 'critical' as const,
      output: messageOf(error),
    }));
    if (this.#isStopped) return;
    const status = this.#thresholds.next(result.status);
    if (status === undefined) {
      logger.debug('Check has not reached its threshold', { check: checkId, status: result.status });
      return;
    }
    if (status === 'passing') logger.debug('Check status updated', { check: checkId, status });
    else logger.warn(`Check is now ${status}`, { check: checkId, status });
    publish(status, result.output);
  }
}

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
