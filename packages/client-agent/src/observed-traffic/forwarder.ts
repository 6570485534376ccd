import type { TrafficMeters } from '@lictor/api/internal';
import type { Clock, Logger } from '@lictor/base';
import { type ReportDelivery, TrafficMeter } from '@lictor/mesh/internal';
import { LictorError, type Secret, type ServerRpc, type TrafficReport, UnknownMethodError } from '@lictor/protocol/internal';

const MAX_TOKENS = 10_000;
const SWEEP_INTERVAL_MS = 60_000;

export interface TrafficForwarderDeps {
  readonly server: ServerRpc;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Merges the traffic counts of this agent's proxies, separately for each token, and forwards them with that token. The servers check the
 * token again, so an agent cannot report traffic in the name of other services.
 */
export class TrafficForwarder implements TrafficMeters {
  readonly #deps: TrafficForwarderDeps;
  readonly #meters = new Map<string, TrafficMeter>();
  #sweptMs = 0;

  constructor(deps: TrafficForwarderDeps) {
    this.#deps = deps;
  }

  meterOf(token: Secret): TrafficMeter | undefined {
    const known = this.#meters.get(token.reveal());
    if (known !== undefined) return known;
    this.#sweep();
    if (this.#meters.size >= MAX_TOKENS) {
      this.#meters.values().next().value?.noteLoss();
      return undefined;
    }
    const meter = new TrafficMeter(this.#deps.clock, (report, signal) => this.#send(report, token, signal));
    this.#meters.set(token.reveal(), meter);
    return meter;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#meters.values().map((meter) => meter.stop()));
  }

  #sweep(): void {
    const nowMs = this.#deps.clock.monotonic();
    if (nowMs - this.#sweptMs < SWEEP_INTERVAL_MS) return;
    this.#sweptMs = nowMs;
    for (const [secret, meter] of this.#meters) if (meter.isIdle) this.#meters.delete(secret);
  }

  async #send(report: TrafficReport, token: Secret, signal: AbortSignal): Promise<ReportDelivery> {
    try {
      // Any server takes counts, also while there is no leader. Only the leader knows the taps.
      const consistency = report.Taps === undefined ? 'stale' : 'default';
      await this.#deps.server.call('Traffic.Report', report, { token, signal, query: { consistency } });
      return 'taken';
    } catch (thrown) {
      const { code, message } = LictorError.from(thrown);
      this.#deps.logger.debug('failed to report traffic', { error: message });
      if (thrown instanceof UnknownMethodError) return 'unsupported';
      if (code === 'permission-denied' || code === 'invalid-argument') return 'refused';
      throw thrown;
    }
  }
}
