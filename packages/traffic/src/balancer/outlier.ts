import { type Backoff, longestBackoffMs } from '@lictor/base';
import type { OutlierPolicy } from '@lictor/mesh/internal';

const MAX_EJECTION_MS = 300_000;
/** How long an unreachable instance is avoided. The time grows with each consecutive failed dial. */
const AVOIDANCE: Backoff = { firstMs: 1000, maxMs: 30_000 };

export function isGatewayError(status: number): boolean {
  return status >= 502 && status <= 504;
}

const EJECTED_UNTIL_MS = 0;
const AVOIDED_UNTIL_MS = 1;
const FAILURES = 2;
const GATEWAY_FAILURES = 3;
const EJECTIONS = 4;
const FAILED_DIALS = 5;
/** The values of an instance that has never failed. */
export const NO_FAILURES: readonly number[] = [-Infinity, -Infinity, 0, 0, 0, 0];

/** The recent failures of one instance, for the passive health check. It reads no clock: times are arguments. */
export class OutlierState {
  readonly #values: Float64Array;

  /** @param values Where the state is kept, which other threads may share. It begins as `NO_FAILURES` */
  constructor(values: Float64Array = Float64Array.from(NO_FAILURES)) {
    this.#values = values;
  }

  get ejectedUntilMs(): number {
    return this.#values[EJECTED_UNTIL_MS]!;
  }

  /** Until this time the instance is picked only when no other is left, because it is ejected or was recently unreachable. */
  get avoidedUntilMs(): number {
    return this.#values[AVOIDED_UNTIL_MS]!;
  }

  succeeded(): void {
    const values = this.#values;
    values[FAILURES] = values[GATEWAY_FAILURES] = values[FAILED_DIALS] = 0;
  }

  /** Counts a failure, and returns the probability, in percent, that the instance should be ejected for it. */
  failed(status: number, policy: OutlierPolicy): number {
    const values = this.#values;
    const failures = ++values[FAILURES]!;
    const gatewayFailures = (values[GATEWAY_FAILURES] = isGatewayError(status) ? values[GATEWAY_FAILURES]! + 1 : 0);
    return Math.max(
      failures % policy.maxFailures === 0 ? policy.enforcingPercent : 0,
      isGatewayError(status) && gatewayFailures % policy.maxGatewayFailures === 0 ? policy.enforcingGatewayPercent : 0,
    );
  }

  unreachable(nowMs: number): void {
    this.#values[AVOIDED_UNTIL_MS] = nowMs + longestBackoffMs(AVOIDANCE, ++this.#values[FAILED_DIALS]!);
  }

  /** Each ejection lasts one base time longer than the last, and each interval without an ejection takes one base time off again. */
  eject(nowMs: number, { baseEjectionMs, intervalMs }: OutlierPolicy): void {
    const values = this.#values;
    const intervalsInService = Math.floor((nowMs - this.ejectedUntilMs) / intervalMs);
    const ejections = (values[EJECTIONS] = Math.max(0, values[EJECTIONS]! - intervalsInService) + 1);
    const durationMs = Math.min(baseEjectionMs * ejections, Math.max(baseEjectionMs, MAX_EJECTION_MS));
    values[EJECTED_UNTIL_MS] = values[AVOIDED_UNTIL_MS] = nowMs + durationMs;
    this.succeeded();
  }
}
