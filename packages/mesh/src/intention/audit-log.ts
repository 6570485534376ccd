import type { Clock, Logger } from '@lictor/base';
import type { Decision } from './decision.ts';

const PERIOD_MS = 60_000;
const MAX_LINES_PER_PERIOD = 100;

/** Counts the calls that pass by audit mode, and logs each pair of services once a minute, so that a busy caller does not hide a rare one. */
export class AuditLog {
  readonly #logger: Pick<Logger, 'warn'>;
  readonly #clock: Clock;
  readonly #logged = new Set<string>();
  #periodEndsMs = Number.NEGATIVE_INFINITY;
  #total = 0;

  constructor(logger: Pick<Logger, 'warn'>, clock: Clock) {
    this.#logger = logger;
    this.#clock = clock;
  }

  get total(): number {
    return this.#total;
  }

  /** Records a call that only audit mode has let pass, and ignores all other decisions. */
  record(decision: Decision | undefined): void {
    if (decision?.shadowVerdict !== 'deny') return;
    this.#total++;
    const nowMs = this.#clock.monotonic();
    if (nowMs >= this.#periodEndsMs) {
      this.#periodEndsMs = nowMs + PERIOD_MS;
      this.#logged.clear();
    }
    const { source, destination, reason } = decision;
    const pair = `${source.peer ?? ''}\0${source.name}\0${destination}`;
    if (this.#logged.has(pair) || this.#logged.size >= MAX_LINES_PER_PERIOD) return;
    this.#logged.add(pair);
    this.#logger.warn('call passed by audit mode', { source: source.name, ...(source.peer && { peer: source.peer }), destination, reason });
  }
}
