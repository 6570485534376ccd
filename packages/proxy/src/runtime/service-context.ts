import { loadOriginalDestination, type ReadOriginalDestination } from '@lictor/base/system';
import { instanceIdOf, TrafficMeter, withInstance } from '@lictor/mesh/internal';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import {
  type Counters,
  type CredentialStore,
  MeshRuntime,
  OWN_COUNTERS,
  type StreamRegistry,
  type Upstreams,
} from '@lictor/traffic/internal';
import { IntentionAuthorizer } from '../authz/intention-authorizer.ts';
import { ListenerStats } from '../observe/listener-stats.ts';
import type { GatewayReport } from '../observe/status.ts';
import { Telemetry } from '../observe/telemetry.ts';
import { DEFAULT_DRAIN_TIMEOUT_MS, type HostedProxyDeps, type ProxyDeps, type ProxyOptions } from '../options.ts';
import { type ListeningSockets, OWN_SOCKETS } from '../sockets/listening-sockets.ts';
import { OpenTunnels } from '../tunnel/open-tunnels.ts';
import { CallerLanes } from '../upstream/caller-lanes.ts';
import { TunnelPool } from '../upstream/tunnel-pool.ts';

/** State that the listeners of one service share. */
export interface ServiceContext {
  readonly service: string;
  readonly deps: ProxyDeps;
  readonly sockets: ListeningSockets;
  readonly counters: Counters;
  /** How long the connections of a listener that has gone or changed may last. */
  readonly drainTimeoutMs: number;
  /** @throws Error when this system or this Node cannot tell where a redirected connection was meant to go */
  readonly loadOriginalDestination: () => ReadOriginalDestination;
  readonly mesh: MeshRuntime;
  /** `credentials`, `registry`, `upstreams` and `snapshot` are shortcuts to the members of `mesh` that most listeners need. */
  readonly credentials: CredentialStore;
  readonly registry: StreamRegistry;
  readonly upstreams: Upstreams;
  readonly authorizer: IntentionAuthorizer;
  readonly pool: TunnelPool;
  readonly lanes: CallerLanes;
  readonly tunnels: OpenTunnels;
  readonly telemetry: Telemetry;
  readonly meter: TrafficMeter;
  readonly inboundStats: ListenerStats;
  /** The upstream counters by destination. They outlive their listeners, so that they never decrease. */
  readonly upstreamStats: Map<string, ListenerStats>;
  /** The latest snapshot. Undefined before the first one, and when the agent sends no snapshots. */
  readonly snapshot: ProxySnapshot | undefined;
  /** Whether the proxy has its certificate and its listeners are open. */
  isReady: boolean;
  isDraining: boolean;
  /** Whether the drain has reached the upstreams, which follow the inbound streams. */
  hasStoppedUpstreams: boolean;
  /** Reports a gateway's listeners and problems for `/status`. A sidecar leaves it unset. */
  gatewayReport?: () => GatewayReport;
  /** Why the outbound listener of transparent mode is not open, or empty. */
  outboundError?: () => string;
}

export function createServiceContext(service: string, options: ProxyOptions, deps: HostedProxyDeps): ServiceContext {
  const { clock, random, logger, controlPlane, counters = OWN_COUNTERS } = deps;
  const { revocation = 'live', environment } = options;
  const telemetry = new Telemetry(deps, options);
  const meter: TrafficMeter = new TrafficMeter(
    clock,
    async (report, signal) =>
      controlPlane.reportTraffic?.(withInstance(report, { ID: instanceIdOf(mesh.snapshot) }), signal) ?? 'unsupported',
  );
  const authorizer = new IntentionAuthorizer(service, controlPlane);
  const admitWithoutSnapshot = authorizer.decide.bind(authorizer);
  const mesh = new MeshRuntime({
    clock,
    random,
    logger,
    revocation,
    environment,
    counters,
    meter,
    auditLog: telemetry.auditLog,
    admitWithoutSnapshot,
  });
  return {
    service,
    deps,
    sockets: deps.sockets ?? OWN_SOCKETS,
    counters,
    drainTimeoutMs: options.drainTimeoutMs ?? DEFAULT_DRAIN_TIMEOUT_MS,
    loadOriginalDestination: deps.loadOriginalDestination ?? loadOriginalDestination,
    telemetry,
    meter,
    mesh,
    credentials: mesh.credentials,
    registry: mesh.registry,
    upstreams: mesh.upstreams,
    authorizer,
    pool: new TunnelPool(deps.clock, options.poolLimits),
    lanes: new CallerLanes(clock, mesh.upstreams.transport),
    tunnels: new OpenTunnels(),
    inboundStats: new ListenerStats(`proxy.${service}.inbound`, { dst: service }),
    upstreamStats: new Map(),
    get snapshot() {
      return mesh.snapshot;
    },
    isReady: false,
    isDraining: false,
    hasStoppedUpstreams: false,
  };
}
