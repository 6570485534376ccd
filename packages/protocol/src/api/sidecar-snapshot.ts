import type { ExposePath } from './service.ts';

/** What only a registered sidecar needs. The built-in proxy gets the exposed checks, and the other lists are empty for it. */
export interface SidecarSnapshot {
  /** The checks that the agent sends through the sidecar, from `AgentAddress` or from loopback. */
  readonly ExposedChecks: readonly ExposePath[];
  readonly AgentAddress: string;
  /** In transparent mode, the IP addresses that lead into the mesh. No address appears twice. */
  readonly Intercepted: readonly InterceptedAddresses[];
  /** In transparent mode, the upstreams that have a `Destination`. */
  readonly Destinations: readonly AllowedUpstream[];
  /** The `upstreamId` of each upstream with Envoy extensions that a terminating gateway stands for. */
  readonly TerminatedUpstreams: readonly string[];
}

export interface InterceptedAddresses {
  /** An `upstreamId`. */
  readonly Upstream: string;
  /** The addresses are those of single instances (`DialedDirectly`), and not virtual ones. */
  readonly IsDirect: boolean;
  readonly Addresses: readonly string[];
}

/** A service to which the intentions let some calls of another service pass. */
export interface AllowedUpstream {
  readonly Name: string;
  /** Set for an imported service. Only the peer knows its intentions, so all are listed. */
  readonly Peer?: string;
  readonly Destination?: ExternalDestination;
}

/** The `Destination` of service-defaults: host names or IP addresses that the catalog does not have. */
export interface ExternalDestination {
  readonly Addresses: readonly string[];
  readonly Port: number;
}
