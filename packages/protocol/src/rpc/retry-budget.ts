import type { Clock, Random } from '@lictor/base';
import { cancelled, type LictorError } from '../errors.ts';
import { type CallOptions, type QueryOptions, type WaitLimits, waitTimeMs } from './query.ts';

export interface RetryBudgetOptions extends WaitLimits {
  /** How long to look for another server after a failure, in ms (`rpc_hold_timeout`). */
  readonly holdMs: number;
}

/** An attempt that lasted this long reached a server that let it wait, so the time to look for another server starts anew. */
const WAITED_MS = 1000;
/** An attempt that lasted this long before its connection was lost had reached an unresponsive server: keepalive detects one no earlier. */
const UNRESPONSIVE_MS = 5_000;
/** Calls lost with an unresponsive server are retried elsewhere for up to this long after they began. */
const LOST_CALLS_MS = 60_000;

/**
 * Limits the time of one call over all its attempts, at any servers.
 *
 * 1. A non-blocking call is retried for `holdMs` in total.
 * 2. A blocking call waits for its wait time in total, whichever servers it reaches. After it lost a server, it looks for another one for
 *    `holdMs`.
 * 3. The same holds for a call whose server was unresponsive before the connection was lost.
 */
export class RetryBudget {
  readonly #clock: Clock;
  readonly #options: RetryBudgetOptions;
  readonly #startMs: number;
  readonly #waitMs: number;
  #attemptMs: number;
  #failingSinceMs: number;

  constructor(clock: Clock, options: RetryBudgetOptions, query: QueryOptions | undefined) {
    this.#clock = clock;
    this.#options = options;
    this.#startMs = clock.monotonic();
    this.#attemptMs = this.#startMs;
    this.#failingSinceMs = this.#startMs;
    const { minIndex = 0, appliedIndex = 0, maxWaitMs } = query ?? {};
    this.#waitMs = minIndex > 0 || appliedIndex > 0 ? waitTimeMs(maxWaitMs, options) : 0;
  }

  /** Starts an attempt. @returns its options, with the remaining wait time */
  attempt(options: CallOptions): CallOptions {
    this.#attemptMs = this.#clock.monotonic();
    if (this.#waitMs === 0) return options;
    const maxWaitMs = Math.max(1, this.#startMs + this.#waitMs - this.#attemptMs);
    return { ...options, query: { ...options.query, maxWaitMs } };
  }

  /**
   * Returns how long the call may still be retried after a failed attempt, or when there was no server to ask.
   * @param failure the error of the attempt; `unavailable` means that it never reached its server, however long it took
   * @returns the remaining time in ms; 0 when the call must fail
   */
  remainingMs(failure: LictorError | undefined): number {
    const nowMs = this.#clock.monotonic();
    const attemptMs = nowMs - this.#attemptMs;
    const wasReached = failure !== undefined && failure.code !== 'unavailable';
    const wasUnresponsive = failure?.code === 'outcome-unknown' && attemptMs >= UNRESPONSIVE_MS;
    if (wasReached && attemptMs >= WAITED_MS) this.#failingSinceMs = nowMs;
    const waitMs = wasUnresponsive ? Math.max(this.#waitMs, LOST_CALLS_MS) : this.#waitMs;
    return Math.max(0, Math.min(this.#failingSinceMs, this.#startMs + waitMs) + this.#options.holdMs - nowMs);
  }
}

/** Errors which mean that the call was not executed, so another server can be asked. */
const NOT_DONE: ReadonlySet<string> = new Set(['no-leader', 'unavailable']);

/**
 * Whether a call can be sent again after this error.
 * @param isRepeatable whether that is harmless when the first call was carried out (`METHODS`)
 */
export function mayRepeat({ code }: LictorError, isRepeatable: boolean): boolean {
  return NOT_DONE.has(code) || (code === 'outcome-unknown' && isRepeatable);
}

export interface PauseOptions {
  /** The longest allowed pause, in ms. */
  readonly atMostMs: number;
  /** The average length of the pause, in ms. */
  readonly meanMs: number;
  /** Registers a listener whose call ends the pause early. @returns a function that removes it */
  readonly onChange: (listener: () => void) => () => void;
  readonly signal: AbortSignal | undefined;
}

/** Waits between two attempts for a random time, or until `onChange` reports a change. @throws LictorError `cancelled` */
export function pauseBeforeRetry(clock: Clock, random: Random, { atMostMs, meanMs, onChange, signal }: PauseOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    const finish = (end: () => void): void => {
      timer.cancel();
      unsubscribe();
      signal?.removeEventListener('abort', onAbort);
      end();
    };
    const onAbort = (): void => finish(() => reject(cancelled()));
    const timer = clock.setTimer(Math.min(atMostMs, meanMs * (0.5 + random.float())), () => finish(resolve));
    const unsubscribe = onChange(() => finish(resolve));
    if (signal?.aborted === true) onAbort();
    else signal?.addEventListener('abort', onAbort, { once: true });
  });
}
