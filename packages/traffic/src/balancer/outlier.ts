import { type Backoff, longestBackoffMs } from '@lictor/base';
import type { OutlierPolicy } from '@lictor/mesh/internal';

const MAX_EJECTION_MS = 300_000;
/** How long an unreachable instance is avoided. The time grows with each consecutive failed dial. */
const AVOIDANCE: Backoff = { firstMs: 1000, maxMs: 30_000 };

export function isGatewayError(status: number): boolean {
  return status >= 502 && status <= 504;
}

/** The recent failures of one instance, for the passive health check. It reads no clock: times are arguments. */
export class OutlierState {
  ejectedUntilMs = -Infinity;
  /** Until this time the instance is picked only when no other is left, because it is ejected or was recently unreachable. */
  avoidedUntilMs = -Infinity;
  #failures = 0;
  #gatewayFailures = 0;
  #ejections = 0;
  #failedDials = 0;

  succeeded(): void {
    this.#failures = 0;
    this.#gatewayFailures = 0;
    this.#failedDials = 0;
  }

  /** Counts a failure, and returns the probability, in percent, that the instance should be ejected for it. */
  failed(status: number, policy: OutlierPolicy): number {
    this.#failures++;
    this.#gatewayFailures = isGatewayError(status) ? this.#gatewayFailures + 1 : 0;
    return Math.max(
      this.#failures % policy.maxFailures === 0 ? policy.enforcingPercent : 0,
      isGatewayError(status) && this.#gatewayFailures % policy.maxGatewayFailures === 0 ? policy.enforcingGatewayPercent : 0,
    );
  }

  unreachable(nowMs: number): void {
    this.avoidedUntilMs = nowMs + longestBackoffMs(AVOIDANCE, ++this.#failedDials);
  }

  /** Each ejection lasts one base time longer than the last, and each interval without an ejection takes one base time off again. */
  eject(nowMs: number, { baseEjectionMs, intervalMs }: OutlierPolicy): void {
    const intervalsInService = Math.floor((nowMs - this.ejectedUntilMs) / intervalMs);
    this.#ejections = Math.max(0, this.#ejections - intervalsInService) + 1;
    this.ejectedUntilMs = nowMs + Math.min(baseEjectionMs * this.#ejections, Math.max(baseEjectionMs, MAX_EJECTION_MS));
    this.avoidedUntilMs = this.ejectedUntilMs;
    this.succeeded();
  }
}
