import { boolean, type Immutable, type Infer, list, object, optional, string } from '../schema/index.ts';
import type { ConfigEntry } from './config-entry.ts';
import type { CaRoots, IssuedCert } from './connect-ca.ts';
import type { ChainLoadBalancer, DiscoveryChain } from './discovery-chain.ts';
import type { BackendSettings, EdgeConfig } from './edge-gateway.ts';
import type { GatewayService } from './catalog.ts';
import type { AuditScope, Intention } from './intention.ts';
import type { ImportedService, PeerTrustBundle } from './peering.ts';
import type { NodeService } from './service.ts';
import type { DeniedSnapshot, SidecarSnapshot } from './sidecar-snapshot.ts';
import type { ProxyTapOrder } from './tap-report.ts';

/** A service or a prepared query that a proxy or a program calls. An empty datacenter means the agent's own. */
const upstreamName = object({ Name: string(), Datacenter: string(), IsQuery: boolean(), Peer: optional(string()) });
export type UpstreamName = Immutable<Infer<typeof upstreamName>>;

/** The key of an upstream in a snapshot. */
export function upstreamId({ Name, Datacenter, IsQuery, Peer }: UpstreamName): string {
  if (Peer) return `peer/${Peer}/${Name}`;
  return `${IsQuery ? 'query' : 'service'}/${Datacenter}/${Name}`;
}

/** Body of POST /v1/agent/lictor/proxy-snapshot. It names a registered proxy or gateway, or else a service with its upstreams. */
export const proxySnapshotRequest = object({ ProxyID: string(), Service: string(), Upstreams: list(upstreamName, 1024) });
export type ProxySnapshotRequest = Immutable<Infer<typeof proxySnapshotRequest>>;

/**
 * All that one proxy, gateway or native program needs to take part in the mesh.
 *
 * 1. It is complete: the agent sends none before it has the identity and the rules, and no chain before it has asked for the chain's endpoints.
 * 2. Every field, and every upstream, stays the same object from one snapshot to the next while it is unchanged.
 */
export interface ProxySnapshot {
  readonly Service: string;
  readonly Datacenter: string;
  /** The proxy's region and zone; null when neither its registration nor its node has them. */
  readonly Locality: MeshLocality | null;
  /** The proxy's registration, merged with central configuration. Null when the request has named a service. */
  readonly Registration: Pick<NodeService, 'ID' | 'Kind' | 'Address' | 'Port' | 'Proxy'> | null;
  readonly Roots: CaRoots;
  readonly Leaf: IssuedCert;
  readonly Inbound: InboundSnapshot;
  /** The config entry `mesh`. Config entries have the form of their JSON. */
  readonly Mesh: ConfigEntry | null;
  readonly ProxyDefaults: ConfigEntry | null;
  /** The upstreams by `upstreamId`. For an ingress or API gateway they are the services that it exposes. */
  readonly Upstreams: Readonly<Record<string, UpstreamSnapshot>>;
  readonly Gateway?: GatewaySnapshot;
  readonly Sidecar?: SidecarSnapshot;
  /** Only a transparent proxy has it. It is no part of `Sidecar`, which changes far more often. */
  readonly Denied?: DeniedSnapshot;
  /** The taps on the proxy's services. Absent until the first one, and empty after the last. */
  readonly Taps?: readonly ProxyTapOrder[] | undefined;
}

/** The part of a snapshot that only gateways need. Fields that do not concern a gateway's kind are empty. */
export interface GatewaySnapshot {
  /** Where the gateway listens. Ingress and API gateways use the hosts, with the ports of their own listeners. */
  readonly Addresses: readonly GatewayAddress[];
  /** The listeners and leaf of an ingress or API gateway; absent for the other kinds. */
  readonly Edge?: EdgeSnapshot;
  /** The linked services of a terminating gateway for which its token has `service:write`. */
  readonly Terminated: readonly TerminatedService[];
  /** The targets to which a mesh gateway forwards connections without decrypting them. */
  readonly Passthroughs: readonly GatewayTarget[];
  /**
   * The exported services for which a mesh gateway terminates TLS. While there are any, the snapshot's leaf has the identity of mesh
   * gateways.
   */
  readonly Exports?: readonly GatewayExport[];
  /**
   * Messages about what the gateway omits, mostly because its token lacks a permission. None names a service that the token may not see.
   */
  readonly Problems?: readonly string[];
}

/** An exported HTTP service for which a mesh gateway terminates the TLS connections of peers. */
export interface GatewayExport {
  readonly Service: string;
  /** The `upstreamId` of its chain. */
  readonly Upstream: string;
  readonly ServerNames: readonly string[];
  /** The peers to which it is exported. */
  readonly Peers: readonly PeerTrustBundle[];
}

/** The configuration of an ingress or API gateway. Every service of its listeners is among the snapshot's upstreams. */
export interface EdgeSnapshot extends Pick<EdgeConfig, 'Listeners' | 'Problems'> {
  /** The leaf for clients outside the mesh, with the gateway's hosts. */
  readonly Leaf: IssuedCert;
}

export interface GatewayAddress {
  /** `default`, or the key of a tagged address or of `envoy_gateway_bind_addresses`. */
  readonly Name: string;
  readonly Host: string;
  readonly Port: number;
}

/** The instances to which a mesh or terminating gateway leads the connections for one TLS server name. */
export interface GatewayTarget {
  /** The TLS server name in lower case. A name that begins with `*.` stands for all names below it. */
  readonly ServerName: string;
  readonly Endpoints: readonly MeshEndpoint[];
  /** The instances that must not be called. Only snapshots for Envoy have them, because Envoy counts them in its statistics. */
  readonly Unhealthy?: readonly MeshEndpoint[];
  /** The name in Envoy's statistics, where it is not the server name. */
  readonly Name?: string;
  /** The endpoints are in another datacenter, or serve a peering. */
  readonly IsRemote?: boolean;
  /** This setting and the following ones come from the service's resolver. */
  readonly LoadBalancer?: ChainLoadBalancer | undefined;
  readonly ConnectTimeoutMs?: number | undefined;
  readonly RequestTimeoutMs?: number | undefined;
}

/** A service outside the mesh, or one of its subsets, in whose name a terminating gateway accepts calls. */
export interface TerminatedService extends GatewayTarget, Pick<ProxySnapshot, 'Service' | 'Leaf' | 'Inbound'> {
  readonly Link: GatewayService;
}

/** The rules for calls to the service itself. */
export interface InboundSnapshot {
  /** `tcp`, `http`, `http2` or `grpc`. */
  readonly Protocol: string;
  /** The proxy's `config`, merged with central configuration. */
  readonly Config: Readonly<Record<string, unknown>>;
  /** Callers without TLS are accepted, too. */
  readonly IsPermissive: boolean;
  /** The intentions that have the service as destination, highest precedence first. */
  readonly Intentions: readonly Intention[];
  /** Whether a caller is allowed when no intention matches. */
  readonly DefaultAllow: boolean;
  /** Calls that the intentions deny pass and are reported. Absent while they are enforced. */
  readonly Audit?: AuditScope;
  /** The `jwt-provider` entries that the intentions name. */
  readonly JwtProviders: readonly ConfigEntry[];
  readonly ServiceDefaults: ConfigEntry | null;
  /** The peers to which the service is exported. Absent without any. */
  readonly Peers?: readonly PeerTrustBundle[];
}

export interface UpstreamSnapshot {
  /** A prepared query has a chain with one target, whose endpoints are the query's results. */
  readonly Chain: DiscoveryChain;
  /** The instances that may be called, by the id of their target: those of its subset without a critical check, or with `OnlyPassing` a warning. */
  readonly Endpoints: Readonly<Record<string, readonly MeshEndpoint[]>>;
  /** The unhealthy instances of these targets. Only snapshots for Envoy have them, because Envoy counts them in its statistics. */
  readonly Unhealthy?: Readonly<Record<string, readonly MeshEndpoint[]>>;
  /** The imported services by the id of their target. A target that its peer does not export is absent here, and has no endpoints. */
  readonly Imports?: Readonly<Record<string, ImportedService>>;
  /** The upstream's `config`, merged with central configuration: `limits`, `passive_health_check` and others. */
  readonly Config: Readonly<Record<string, unknown>>;
  /** The `upstreamId` of the service that gets a copy of requests (`mirror_service` in `Config`, `lictor-mirror-service` in the chain's meta), or empty. */
  readonly Mirror: string;
  /** Only an API gateway has this. It may contain a private key. */
  readonly Backend?: BackendSettings;
  /** Why the agent lacks the chain or some endpoints, or empty. */
  readonly Error: string;
}

/** One address at which a service accepts mutual TLS. */
export interface MeshEndpoint {
  /** The node's name and the instance's id. */
  readonly ID: string;
  readonly Host: string;
  readonly Port: number;
  /** The service and the datacenter that the endpoint's certificate has to name. */
  readonly Service: string;
  readonly Datacenter: string;
  /** The endpoint's relative share of the traffic, at least 1. */
  readonly Weight: number;
  readonly Locality?: MeshLocality;
  /** Set when the address is a gateway's, which finds the service by this TLS server name. */
  readonly ServerName?: string;
  /** Set for an endpoint in a peer. Its certificate has to name one of these services, or a mesh gateway, in this trust domain. */
  readonly Import?: { readonly TrustDomain: string; readonly Identities: readonly string[] };
}

export interface MeshLocality {
  readonly Region: string;
  readonly Zone: string;
}

/** One line of the stream: the fields and upstreams that have changed, with null for a removed upstream. `{}` is a heartbeat. */
export interface ProxySnapshotChange extends Partial<Omit<ProxySnapshot, 'Upstreams'>> {
  readonly Upstreams?: Readonly<Record<string, UpstreamSnapshot | null>>;
}
