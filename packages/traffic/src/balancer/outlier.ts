import { type Backoff, longestBackoffMs } from '@lictor/base';
import type { OutlierPolicy } from '@lictor/mesh/internal';

const MAX_EJECTION_MS = 300_000;
/** How long an unreachable instance is avoided after failures in a row. */
const AVOIDANCE: Backoff = { firstMs: 1000, maxMs: 30_000 };

export function isGatewayError(status: number): boolean {
  return status >= 502 && status <= 504;
}

/** The recent failures of one instance. It reads no clock: times are arguments. */
export class OutlierState {
  ejectedUntilMs = -Infinity;
  /** Until then the instance is called only when no other is left, since it is ejected or has just been unreachable. */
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

  /** Returns the chance in percent with which the instance is to be ejected now. */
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

  eject(nowMs: number, { baseEjectionMs, intervalMs }: OutlierPolicy): void {
    const intervalsInService = Math.floor((nowMs - this.ejectedUntilMs) / intervalMs);
    this.#ejections = Math.max(0, this.#ejections - intervalsInService) + 1;
    this.ejectedUntilMs = nowMs + Math.min(baseEjectionMs * this.#ejections, Math.max(baseEjectionMs, MAX_EJECTION_MS));
    this.avoidedUntilMs = this.ejectedUntilMs;
    this.succeeded();
  }
}
