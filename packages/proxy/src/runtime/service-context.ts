import { TrafficMeter } from '@lictor/mesh';
import type { ProxySnapshot } from '@lictor/protocol';
import { CredentialStore, StreamRegistry, Upstreams } from '@lictor/traffic';
import { IntentionAuthorizer } from '../authz/intention-authorizer.ts';
import { ListenerStats } from '../observe/listener-stats.ts';
import type { GatewayReport, TcpLoad } from '../observe/status.ts';
import { Telemetry } from '../observe/telemetry.ts';
import type { ProxyDeps, ProxyOptions } from '../options.ts';
import { TunnelPool } from '../upstream/tunnel-pool.ts';

/** State that the listeners of one service share. */
export interface ServiceContext {
  readonly service: string;
  readonly deps: ProxyDeps;
  readonly credentials: CredentialStore;
  readonly authorizer: IntentionAuthorizer;
  readonly registry: StreamRegistry;
  readonly pool: TunnelPool;
  readonly upstreams: Upstreams;
  readonly telemetry: Telemetry;
  readonly meter: TrafficMeter;
  readonly inboundStats: ListenerStats;
  /** Statistics by destination. They outlive their listeners, so that counters never decrease. */
  readonly upstreamStats: Map<string, ListenerStats>;
  /** Undefined before the first one, and at an agent that sends none. */
  snapshot: ProxySnapshot | undefined;
  /** The proxy has its certificate, and its listeners are open. */
  isReady: boolean;
  isDraining: boolean;
  tcpLoad?: TcpLoad;
  /** Only a gateway has one. */
  gatewayReport?: () => GatewayReport;
}

export function createServiceContext(service: string, options: ProxyOptions, deps: ProxyDeps): ServiceContext {
  const credentials = new CredentialStore();
  const registry = new StreamRegistry();
  const { clock, random, logger } = deps;
  return {
    service,
    deps,
    telemetry: new Telemetry(deps, options),
    meter: new TrafficMeter(clock, async (report, signal) => deps.controlPlane.reportTraffic?.(report, signal) ?? 'unsupported'),
    credentials,
    authorizer: new IntentionAuthorizer(service, deps.controlPlane),
    registry,
    upstreams: new Upstreams({
      clock,
      random,
      logger: logger.named('upstream'),
      credentials: () => credentials.current,
      registry,
      environment: options.environment,
    }),
    pool: new TunnelPool(deps.clock, options.poolLimits),
    inboundStats: new ListenerStats(`proxy.${service}.inbound`, { dst: service }),
    upstreamStats: new Map(),
    snapshot: undefined,
    isReady: false,
    isDraining: false,
  };
}

export function allStats(context: ServiceContext): readonly ListenerStats[] {
  return [context.inboundStats, ...context.upstreamStats.values()];
}
