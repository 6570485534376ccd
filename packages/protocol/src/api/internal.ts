import type { HealthCheck, Node } from './catalog.ts';
import type { NodeService } from './service.ts';

/** A node with all that is registered on it: an item of GET /v1/internal/ui/nodes. In JSON, empty lists of tags are `null`. */
export interface NodeInfo extends Pick<Node, 'ID' | 'Node' | 'Address' | 'TaggedAddresses' | 'Meta'> {
  readonly PeerName?: string;
  readonly Services: readonly NodeService[];
  readonly Checks: readonly HealthCheck[];
}

/** The instances of one service, added up. Empty lists are `null`, as in Consul. */
export interface ServiceSummary {
  readonly Kind?: NodeService['Kind'];
  readonly Name: string;
  readonly Datacenter: string;
  readonly Tags: readonly string[] | null;
  readonly Nodes: readonly string[] | null;
  /** The values of the metadata key `external-source`. */
  readonly ExternalSources: readonly string[] | null;
  readonly InstanceCount: number;
  /** The checks of the instances, of their sidecars and of the nodes of both, each counted once. */
  readonly ChecksPassing: number;
  readonly ChecksWarning: number;
  readonly ChecksCritical: number;
  /** The number of services behind a gateway, or the addresses at which an ingress gateway offers this service. */
  readonly GatewayConfig: { readonly AssociatedServiceCount?: number; readonly Addresses?: readonly string[] };
  /** It has sidecars, and all of them are transparent. */
  readonly TransparentProxy: boolean;
  readonly ConnectNative: boolean;
  readonly PeerName?: string;
}

/** An item of GET /v1/internal/ui/services. */
export interface ListedService extends ServiceSummary {
  readonly ConnectedWithProxy: boolean;
  readonly ConnectedWithGateway: boolean;
  /**
   * With `?instance-health`: the instances by the worst of their own checks, their node's and their sidecars'. Servers of 0.1.0 leave both
   * out.
   */
  readonly InstancesWarning?: number;
  readonly InstancesCritical?: number;
}

export interface HealthCounts {
  readonly Name?: string;
  readonly Total: number;
  readonly Passing: number;
  readonly Warning: number;
  readonly Critical: number;
}

/** All nodes, the instances of each service and the checks of each name, by their worst status. */
export type CatalogOverview = Readonly<Record<'Nodes' | 'Services' | 'Checks', readonly HealthCounts[] | null>>;

export const TOPOLOGY_KINDS = ['', 'ingress-gateway', 'api-gateway'] as const;
export type TopologyKind = (typeof TOPOLOGY_KINDS)[number];

/** Whom a service is set up to call and to be called by, whether or not any call was made. */
export interface ServiceTopology {
  readonly Protocol: string;
  readonly TransparentProxy: boolean;
  readonly Upstreams: readonly TopologyNeighbour[];
  readonly Downstreams: readonly TopologyNeighbour[];
}

export interface TopologyNeighbour extends ServiceSummary {
  /** Why it is listed. */
  readonly Source: 'proxy-registration' | 'routing-config' | 'specific-intention' | 'wildcard-intention' | 'default-allow';
  readonly Intention: {
    /** False for an intention with L7 permissions. */
    readonly Allowed: boolean;
    readonly HasPermissions: boolean;
    readonly ExternalSource: string;
    readonly HasExact: boolean;
    readonly DefaultAllow: boolean;
  };
}

/** An upstream of a sidecar or gateway, followed through routers, splitters and resolvers to the service that gets its calls. */
export interface DeclaredUpstream {
  readonly Name: string;
  /** With `permissions`, an L7 intention decides on each request. It is absent when the token may not read the destination's intentions. */
  readonly Verdict?: 'allowed' | 'denied' | 'audited' | 'permissions';
}

/** An item of GET /v1/internal/ui/service-graph: a service that has upstreams or a namespace. */
export interface GraphedService {
  readonly Name: string;
  /** The metadata `k8s-namespace` or `namespace` of its instances. */
  readonly Namespace?: string;
  readonly Upstreams: readonly DeclaredUpstream[];
}

/** The answer of `api/settings` below the path of the web UI. It needs no token. */
export interface UiSettings {
  readonly Datacenter: string;
  readonly ACLsEnabled: boolean;
  readonly DashboardURLTemplates: Readonly<Record<string, string>>;
  /** The agent's version of Lictor. */
  readonly Version?: string;
}

/** One event of `api/events?watch=PATH` below the path of the web UI. It has the current answer to a GET of that path. */
export interface UiEvent {
  /** The path with its query, as the `watch` parameter had it. */
  readonly Path: string;
  readonly Status: number;
  /** ACLs have removed something from the answer. */
  readonly Filtered: boolean;
  /** The JSON of an answer with status 200, and otherwise the text of the error. */
  readonly Body: unknown;
}
