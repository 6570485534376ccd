import { formatDuration, type ObservedTraffic } from '@lictor/protocol/internal';
import type { LictorClient } from '@lictor/sdk';
import { withDeadline } from '../../framework/deadline.ts';
import { hiddenOf } from '../../framework/hidden.ts';

/** Longer than the 7 s for which servers hold a call during an election, so that their own error arrives first. */
const TIMEOUT_MS = 10_000;

export interface Observation {
  readonly traffic: ObservedTraffic;
  /** The leader's name, or its address when the name cannot be read; empty without a leader. */
  readonly leader: string;
  /** The health of the servers; undefined when it cannot be read, as when the token lacks operator:read. */
  readonly servers: { readonly healthy: number; readonly total: number } | undefined;
  readonly criticalChecks: number | undefined;
  /** True when the token may not read all nodes and services, so that more checks may be critical. */
  readonly hidesChecks?: boolean;
}

export interface Scope {
  readonly service: string;
  readonly windowMs: number;
  readonly hidesNodes: boolean;
}

/** Whether the token's rules hide nodes, and with them their checks. The result is true when the agent does not answer. */
export function hidesNodes(client: LictorClient, stopped: AbortSignal): Promise<boolean> {
  return withDeadline(client.clock, TIMEOUT_MS, stopped, (signal) => client.http.query('/v1/agent/members', { signal })).then(
    ({ meta }) => hiddenOf(meta) !== undefined,
    () => true,
  );
}

/** Reads the data of one frame. Health is left out when it cannot be read. @throws Error when the token may see no call */
export function observe(client: LictorClient, scope: Scope, stopped: AbortSignal): Promise<Observation> {
  const { service, windowMs } = scope;
  return withDeadline(client.clock, TIMEOUT_MS, stopped, async (signal) => {
    const health = client.operator.autopilotHealth({ signal }).catch(() => undefined);
    const checks = client.health.state('critical', { consistency: 'stale', signal }).catch(() => undefined);
    const [{ value: traffic }, address] = await Promise.all([
      client.connect.traffic({ service, window: formatDuration(windowMs), signal }),
      client.status.leader({ signal }),
    ]);
    if (traffic.Hidden === 'all') throw new Error('the ACL token may see none of these calls: it needs service:read on both services');
    const critical = await checks;
    const servers = (await health)?.Servers;
    return {
      traffic,
      leader: servers?.find(({ Address }) => Address === address)?.Name ?? address,
      servers: servers && { healthy: servers.filter(({ Healthy }) => Healthy).length, total: servers.length },
      criticalChecks: critical?.value.length,
      hidesChecks: scope.hidesNodes || traffic.Hidden !== undefined || critical?.meta.resultsFilteredByAcls === true,
    };
  });
}
