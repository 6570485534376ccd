import { auditWarnings } from '@lictor/mesh/internal';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import type { Credentials, StreamRegistry, Upstreams } from '@lictor/traffic/internal';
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
  };
}

function auditReport({ snapshot, telemetry }: ObservedService): Pick<ProxyStatus, 'Audit'> {
  const Warnings = snapshot === undefined ? [] : auditWarnings(snapshot);
  return Warnings.length === 0 ? {} : { Audit: { Warnings, Calls: telemetry.auditLog.total } };
}

function upstreamReports({ snapshot, upstreams }: ObservedService): UpstreamReport[] {
  return Object.entries(snapshot?.Upstreams ?? {}).map(([id, upstream]) => {
    const targets = upstreams.get(id)?.status().targets ?? [];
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
    };
  });
}
