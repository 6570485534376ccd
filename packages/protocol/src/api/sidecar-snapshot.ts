import type { Intention } from './intention.ts';
import type { ExposePath } from './service.ts';

/** The part of a snapshot that only a registered sidecar needs. */
export interface SidecarSnapshot {
  /** The checks that the agent sends through the sidecar, from `AgentAddress` or from loopback. */
  readonly ExposedChecks: readonly ExposePath[];
  readonly AgentAddress: string;
  /** In transparent mode, the IP addresses that lead into the mesh. No address appears twice. */
  readonly Intercepted: readonly InterceptedAddresses[];
  /**
   * In transparent mode, the single ports that lead to another upstream than the rest of their address. They take precedence over
   * `Intercepted`. Absent when an older agent has made the snapshot, which gives the built-in proxy no addresses at all.
   */
  readonly InterceptedPorts?: readonly InterceptedPort[];
  /** In transparent mode, the upstreams that have a `Destination`. */
  readonly Destinations: readonly AllowedUpstream[];
  /** The `upstreamId` of each upstream that has Envoy extensions and is behind a terminating gateway. */
  readonly TerminatedUpstreams: readonly string[];
}

export interface InterceptedAddresses {
  /** An `upstreamId`. */
  readonly Upstream: string;
  /** The addresses are those of single instances (`DialedDirectly`), and not virtual ones. */
  readonly IsDirect: boolean;
  readonly Addresses: readonly string[];
}

export interface InterceptedPort {
  /** An `upstreamId`. The snapshot lacks that upstream when the intentions deny it, and the port is then closed. */
  readonly Upstream: string;
  readonly Address: string;
  readonly Port: number;
  /** Set when the address is that of a single instance (`DialedDirectly`). Its sidecar listens there at this port. */
  readonly SidecarPort?: number;
}

/** A service that the intentions allow the proxy's own service to call, at least with some requests. */
export interface AllowedUpstream {
  readonly Name: string;
  /** The peer of an imported service. All imported services are listed, because only the peer knows their intentions. */
  readonly Peer?: string;
  readonly Destination?: ExternalDestination;
}

/** The `Destination` of service-defaults: host names or IP addresses that the catalog does not have. */
export interface ExternalDestination {
  readonly Addresses: readonly string[];
  readonly Port: number;
}

/** A service that accepts only mutual TLS, with its virtual IPs. */
export interface StrictService {
  readonly Name: string;
  readonly IsHttp: boolean;
  readonly VirtualIP: string;
  readonly ManualVirtualIPs: readonly string[];
}

/** What a transparent proxy needs to refuse the calls that the intentions deny, so that none of them leaves in plain text. */
export interface DeniedSnapshot {
  /** The services that are no upstreams. Their manual virtual IPs are listed only with `refuse_denied_calls`. */
  readonly Services: readonly StrictService[];
  /** The intentions that have the proxy's service as their source. */
  readonly Intentions: readonly Intention[];
  /** With `refuse_denied_calls`, the proxy also asks which service has an address that it does not know. */
  readonly RefusesInstances?: boolean;
}
