import { formatDuration, type ObservedTraffic } from '@lictor/protocol';
import type { LictorClient } from '@lictor/sdk';
import { withDeadline } from '../../framework/deadline.ts';

/** Longer than the 7 s for which servers hold a call during an election, so that their own error arrives first. */
const TIMEOUT_MS = 10_000;

export interface Observation {
  readonly traffic: ObservedTraffic;
  /** A name or an address; empty without a leader. */
  readonly leader: string;
  /** Absent when the token lacks operator:read. */
  readonly servers: { readonly healthy: number; readonly total: number } | undefined;
  readonly criticalChecks: number | undefined;
}

export interface Scope {
  readonly service: string;
  readonly windowMs: number;
}

/** Reads what one frame shows. Health is left out when it cannot be read. */
export function observe(client: LictorClient, { service, windowMs }: Scope, stopped: AbortSignal): Promise<Observation> {
  return withDeadline(client.clock, TIMEOUT_MS, stopped, async (signal) => {
    const health = client.operator.autopilotHealth({ signal }).catch(() => undefined);
    const checks = client.health.state('critical', { consistency: 'stale', signal }).catch(() => undefined);
    const [{ value: traffic }, address] = await Promise.all([
      client.connect.traffic({ service, window: formatDuration(windowMs), signal }),
      client.status.leader({ signal }),
    ]);
    const servers = (await health)?.Servers;
    return {
      traffic,
      leader: servers?.find(({ Address }) => Address === address)?.Name ?? address,
      servers: servers && { healthy: servers.filter(({ Healthy }) => Healthy).length, total: servers.length },
      criticalChecks: (await checks)?.value.length,
    };
  });
}
