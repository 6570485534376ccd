import { backoffMs, messageOf, sleep } from '@lictor/base';
import type { DataplaneDeps } from './deps.ts';

const MIN_PAUSE_MS = 100;
const MAX_PAUSE_MS = 10_000;
const PAUSE_SHARE = 1 / 20;
const REPEAT_WARNING_MS = 2000;

/**
 * Paces the attempts of one wait. A pause is a twentieth of the time that has passed, so a pod that starts or has just lost its server tries
 * ten times a second, while thousands of pods in a long outage cause little load. A doubling pause would also double the wait.
 */
export class Retries {
  readonly #deps: Pick<DataplaneDeps, 'clock' | 'random' | 'logger'>;
  readonly #startedMs: number;
  readonly #warned = new Set<string>();
  #warnedMs = -Infinity;

  constructor(deps: Pick<DataplaneDeps, 'clock' | 'random' | 'logger'>) {
    this.#deps = deps;
    this.#startedMs = deps.clock.monotonic();
  }

  get elapsedMs(): number {
    return this.#deps.clock.monotonic() - this.#startedMs;
  }

  /** Resolves after the pause, or when the signal aborts. */
  async pause(signal: AbortSignal, minMs = MIN_PAUSE_MS): Promise<void> {
    const { clock, random } = this.#deps;
    const firstMs = Math.max(minMs, this.elapsedMs * PAUSE_SHARE);
    await sleep(clock, backoffMs({ firstMs, maxMs: MAX_PAUSE_MS, jitter: 0.5 }, 1, random), signal).catch(() => undefined);
  }

  /** Logs a failed attempt, unless the same error was logged a moment ago. */
  warn(message: string, cause: unknown): void {
    const error = messageOf(cause);
    if (this.elapsedMs - this.#warnedMs >= REPEAT_WARNING_MS) {
      this.#warned.clear();
      this.#warnedMs = this.elapsedMs;
    }
    if (!this.#warned.has(error)) this.#deps.logger.warn(message, { error });
    this.#warned.add(error);
  }
}
