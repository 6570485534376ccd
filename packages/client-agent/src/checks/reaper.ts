import type { Clock, Logger, Timer } from '@lictor/base';
import { formatDuration } from '@lictor/protocol/internal';
import type { LocalState } from '../local/state.ts';

/** The interval between two inspections of the services, as in Consul. */
const REAP_INTERVAL_MS = 30_000;
/** A shorter `deregister_critical_service_after` is raised to this one. */
export const MIN_DEREGISTER_MS = 60_000;

export interface ReaperDeps {
  readonly state: LocalState;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly deregister: (serviceId: string) => Promise<void>;
}

/** Deregisters services whose checks have been critical for longer than their `deregister_critical_service_after`. */
export class CriticalServiceReaper {
  readonly #deps: ReaperDeps;
  #timer: Timer | undefined;

  constructor(deps: ReaperDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#timer = this.#deps.clock.setTimer(REAP_INTERVAL_MS, () => {
      void this.reap().finally(() => {
        if (this.#timer !== undefined) this.start();
      });
    });
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  async reap(): Promise<void> {
    const { state, clock, logger, deregister } = this.#deps;
    const reaped = new Set<string>();
    for (const record of state.checks.values()) {
      const afterMs = record.definition?.DeregisterCriticalServiceAfter ?? 0;
      const { ServiceID: serviceId, CheckID: checkId } = record.check;
      if (record.isDeleted || afterMs <= 0 || serviceId === '' || reaped.has(serviceId) || record.criticalSinceMs === undefined) continue;
      const timeoutMs = Math.max(MIN_DEREGISTER_MS, afterMs);
      const criticalMs = clock.monotonic() - record.criticalSinceMs;
      if (criticalMs <= timeoutMs) continue;
      reaped.add(serviceId);
      await deregister(serviceId).then(
        () =>
          logger.info('Check for service has been critical for too long; deregistered service', {
            check: checkId,
            service: serviceId,
            time_critical: formatDuration(Math.round(criticalMs)),
            timeout: formatDuration(timeoutMs),
          }),
        (error: unknown) =>
          logger.error('unable to deregister service after check has been critical for too long', { service: serviceId, error }),
      );
    }
  }
}
