import { joinHostPort } from '@lictor/base';
import { auditWarnings, findDestinations } from '@lictor/mesh/internal';
import { type ProxySnapshot, upstreamId } from '@lictor/protocol/internal';
import type { Credentials, StreamRegistry, Upstreams } from '@lictor/traffic/internal';
import { listenedUpstreams } from '../config/from-registration.ts';
import { nameOfUpstream } from '../config/types.ts';
import type { PlaintextCaller } from './plaintext-callers.ts';
import type { Telemetry } from './telemetry.ts';

/** A proxy serves new connections only while it is `ready`. */
export type ProxyState = 'starting' | 'ready' | 'draining' | 'token-refused' | 'certificate-expired';

/** The response of the admin endpoint's `GET /status`. It is built field by field, because the snapshot contains the private key. */
export interface ProxyStatus {
  readonly State: ProxyState;
  readonly Service: string;
  readonly Protocol: string;
  /** The leaf certificate's SPIFFE ID and expiry, and the names of the trusted roots. Null until the certificate has arrived. */
  readonly Identity: { readonly URI: string; readonly ValidBefore: string; readonly Roots: readonly string[] } | null;
  /** The TLS key exchange groups that the public listener accepts, the preferred one first. */
  readonly KeyExchangeGroups: readonly string[];
  readonly MutualTLSMode: 'strict' | 'permissive';
  /** Milliseconds since the agent last sent a snapshot. Null before the first one, and when the agent sends no snapshots. */
  readonly SnapshotAgeMs: number | null;
  readonly Upstreams: readonly UpstreamReport[];
  /** The hosts that have connected without TLS in permissive mode, the most recent first. */
  readonly PlaintextCallers: readonly PlaintextCaller[];
  /** Present only in audit mode. `Calls` counts the calls that were allowed only because of audit mode since the proxy started. */
  readonly Audit?: { readonly Warnings: readonly string[]; readonly Calls: number };
  /** Present only when the proxy runs as a gateway. */
  readonly Gateway?: GatewayReport;
  /** Present only in transparent mode. `Error` tells why the outbound listener is not open, or is empty. */
  readonly Transparent?: { readonly Error: string };
}

export interface GatewayReport {
  readonly Kind: string;
  readonly Listeners: readonly ListenerReport[];
  /** The parts of the configuration that have no effect. */
  readonly Problems: readonly string[];
}

export interface ListenerReport {
  readonly Name: string;
  readonly Address: string;
  readonly Connections: number;
  /** Why the address cannot be listened on, or empty. */
  readonly Error: string;
}

export interface UpstreamReport {
  readonly Name: string;
  readonly Protocol: string;
  readonly Targets: readonly { readonly ID: string; readonly Endpoints: number; readonly Ejected: number; readonly Active: number }[];
  /** Why the agent could not load the upstream's discovery chain or some of its endpoints, or empty. */
  readonly Error: string;
  /** The IDs of the targets to which a target fails over, for those that have any. */
  readonly Failovers?: Readonly<Record<string, readonly string[]>>;
  /** The services of this cluster that the targets belong to, without those of peers and outside of the mesh. */
  readonly Destinations?: readonly { readonly Service: string; readonly Datacenter: string }[];
  /** In transparent mode, the IP addresses that lead to the upstream. One that does so only at a single port has the form `host:port`. */
  readonly Addresses?: readonly string[];
  /** True when the upstream has no listener of its own, and is reached only through the outbound listener of transparent mode. */
  readonly IsImplied?: boolean;
}

/** The parts of a proxy's state that the admin endpoint reads. */
export interface ObservedService {
  readonly service: string;
  readonly credentials: { readonly current: Credentials | undefined };
  readonly registry: StreamRegistry;
  readonly telemetry: Telemetry;
  readonly upstreams: Upstreams;
  readonly snapshot: ProxySnapshot | undefined;
  readonly isReady: boolean;
  readonly isDraining: boolean;
  readonly gatewayReport?: () => GatewayReport;
  readonly outboundError?: () => string;
}

export function proxyState(observed: ObservedService | undefined, nowMs: number): ProxyState {
  if (observed?.isDraining) return 'draining';
  if (observed?.registry.suspension !== undefined) return 'token-refused';
  if (!observed?.isReady || observed.credentials.current === undefined) return 'starting';
  return nowMs < observed.credentials.current.notAfterMs ? 'ready' : 'certificate-expired';
}

export function proxyStatus(observed: ObservedService | undefined, nowMs: number): ProxyStatus {
  const own = observed?.credentials.current;
  const inbound = observed?.snapshot?.Inbound;
  return {
    State: proxyState(observed, nowMs),
    Service: observed?.service ?? '',
    Protocol: inbound?.Protocol ?? 'tcp',
    Identity: own === undefined ? null : { URI: own.uri, ValidBefore: new Date(own.notAfterMs).toISOString(), Roots: own.rootNames },
    KeyExchangeGroups: own?.groups ?? [],
    MutualTLSMode: inbound?.IsPermissive ? 'permissive' : 'strict',
    SnapshotAgeMs: observed?.telemetry.snapshotAgeMs ?? null,
    Upstreams: observed === undefined ? [] : upstreamReports(observed),
    PlaintextCallers: observed?.telemetry.plaintextCallers.list() ?? [],
    ...(observed && auditReport(observed)),
    ...(observed?.gatewayReport && { Gateway: observed.gatewayReport() }),
    ...(isTransparent(observed?.snapshot) && { Transparent: { Error: observed?.outboundError?.() ?? '' } }),
  };
}

function auditReport({ snapshot, telemetry }: ObservedService): Pick<ProxyStatus, 'Audit'> {
  const Warnings = snapshot === undefined ? [] : auditWarnings(snapshot);
  return Warnings.length === 0 ? {} : { Audit: { Warnings, Calls: telemetry.auditLog.total } };
}

function upstreamReports({ snapshot, upstreams }: ObservedService): UpstreamReport[] {
  const interceptionOf = snapshot !== undefined && isTransparent(snapshot) ? interceptionReports(snapshot) : undefined;
  return Object.entries(snapshot?.Upstreams ?? {}).map(([id, upstream]) => {
    const targets = upstreams.targetsOf(id);
    return {
      Name: upstream.Chain.ServiceName,
      Protocol: upstream.Chain.Protocol,
      Targets: targets.map((each) => ({ ID: each.id, Endpoints: each.endpoints, Ejected: each.ejected, Active: each.activeRequests })),
      Error: upstream.Error,
      Failovers: Object.fromEntries(
        Object.values(upstream.Chain.Nodes).flatMap((node) =>
          node.Type === 'resolver' && node.Resolver.Failover ? [[node.Resolver.Target, node.Resolver.Failover.Targets]] : [],
        ),
      ),
      Destinations: Object.values(upstream.Chain.Targets)
        .filter(({ Peer, External }) => !Peer && External !== true)
        .map(({ Service, Datacenter = '' }) => ({ Service, Datacenter })),
      ...interceptionOf?.(id),
    };
  });
}

function isTransparent(snapshot: ProxySnapshot | undefined): boolean {
  return snapshot?.Sidecar !== undefined && snapshot.Registration?.Proxy.Mode === 'transparent';
}

/** Returns the function that tells how the application reaches the upstream with an ID. */
function interceptionReports(snapshot: ProxySnapshot): (id: string) => Pick<UpstreamReport, 'Addresses' | 'IsImplied'> {
  const { Intercepted = [], InterceptedPorts = [] } = snapshot.Sidecar ?? {};
  const destinations = findDestinations(snapshot, () => undefined).filter(({ recognition }) => recognition === 'address');
  const addresses = Map.groupBy(
    [
      ...Intercepted.flatMap(({ Upstream: id, Addresses }) => Addresses.map((address) => ({ id, address }))),
      ...InterceptedPorts.map(({ Upstream: id, Address, Port }) => ({ id, address: joinHostPort(Address, Port) })),
      ...destinations.map(({ upstreamId: id, host, port }) => ({ id, address: joinHostPort(host, port) })),
    ],
    ({ id }) => id,
  );
  const listed = new Set(listenedUpstreams(snapshot.Registration?.Proxy).map((upstream) => upstreamId(nameOfUpstream(upstream))));
  return (id) => ({ Addresses: (addresses.get(id) ?? []).map(({ address }) => address), IsImplied: !listed.has(id) });
}
