import { duration, type Immutable, type Infer, object, string } from '../schema/index.ts';

/**
 * The way from a service's name to its instances, as GET /v1/discovery-chain/:service shows it: at most one router, then at most one splitter, then
 * a resolver, which names targets. The types are those of the JSON, in which empty fields are absent.
 */
export interface DiscoveryChain {
  readonly ServiceName: string;
  readonly Namespace: string;
  readonly Partition: string;
  readonly Datacenter: string;
  /** A hash of the overrides that have changed the chain. It distinguishes several chains of one service. */
  readonly CustomizationHash?: string;
  /** True when no config entry changes how the service is resolved. */
  readonly Default?: boolean;
  readonly Protocol: string;
  readonly ServiceMeta?: Readonly<Record<string, string>>;
  readonly EnvoyExtensions?: readonly unknown[];
  /** A key of `Nodes`, like every `NextNode`. */
  readonly StartNode: string;
  readonly Nodes: Readonly<Record<string, ChainNode>>;
  readonly Targets: Readonly<Record<string, ChainTarget>>;
  readonly AutoVirtualIPs: readonly string[] | null;
  readonly ManualVirtualIPs: readonly string[] | null;
}

export type ChainNode = RouterNode | SplitterNode | ResolverNode;

export interface RouterNode {
  readonly Type: 'router';
  readonly Name: string;
  /** The first route that matches counts. The last one matches every request. */
  readonly Routes: readonly { readonly Definition: ServiceRoute; readonly NextNode: string }[];
}

export interface SplitterNode {
  readonly Type: 'splitter';
  readonly Name: string;
  /** Splitters behind this one are merged into it, so `Weight` is the percentage of all requests and `NextNode` is a resolver. */
  readonly Splits: readonly { readonly Definition: ServiceSplit; readonly Weight?: number; readonly NextNode: string }[];
  /** The load balancer of the first of the splitter's resolvers that hashes requests. */
  readonly LoadBalancer?: ChainLoadBalancer;
}

export interface ResolverNode {
  readonly Type: 'resolver';
  readonly Name: string;
  readonly Resolver: {
    readonly ConnectTimeout: string;
    readonly Default?: boolean;
    /** In nanoseconds. */
    readonly RequestTimeout?: number;
    readonly Target: string;
    /** The targets to use, in this order, while `Target` has no healthy instance. */
    readonly Failover?: { readonly Targets: readonly string[] };
  };
  readonly LoadBalancer?: ChainLoadBalancer;
}

/** A set of instances: a service or one of its subsets, in a datacenter or in a peer. */
export interface ChainTarget {
  readonly ConnectTimeout: string;
  readonly ID: string;
  readonly Service: string;
  readonly ServiceSubset?: string;
  readonly Namespace: string;
  readonly Partition: string;
  readonly Datacenter?: string;
  readonly Peer?: string;
  readonly MeshGateway: { readonly Mode?: string };
  readonly Subset: { readonly Filter?: string; readonly OnlyPassing?: boolean };
  readonly TransparentProxy: { readonly DialedDirectly?: boolean };
  /** The service is outside of the mesh, and `SNI` is its `ExternalSNI`. */
  readonly External?: boolean;
  readonly SNI?: string;
  readonly Name?: string;
  /** In the mode `failover`, callers prefer instances in their own zone, then those in their region. */
  readonly PrioritizeByLocality?: { readonly Mode?: string };
}

export interface HeaderModifiers {
  readonly Add?: Readonly<Record<string, string>>;
  readonly Set?: Readonly<Record<string, string>>;
  readonly Remove?: readonly string[];
  /** Further lines of `set-cookie`, which are added last. Only merged modifiers have them, because this header cannot be a list. */
  readonly MoreCookies?: readonly string[];
}

/** The destination of a route or a split. Without `Service`, it is the service of the config entry itself. */
export interface ChainDestination {
  readonly Service?: string;
  readonly ServiceSubset?: string;
  readonly Namespace?: string;
  readonly Partition?: string;
  readonly RequestHeaders?: HeaderModifiers;
  readonly ResponseHeaders?: HeaderModifiers;
}

export interface ServiceSplit extends ChainDestination {
  readonly Weight: number;
}

export interface ServiceRoute {
  readonly Match?: { readonly HTTP?: RouteMatch };
  readonly Destination?: ChainDestination & {
    /** After a `PathRegex` it replaces the whole path. */
    readonly PrefixRewrite?: string;
    readonly HostRewrite?: string;
    /** The proxy answers with a new location, whose path is the rewritten one. */
    readonly Redirect?: { readonly Scheme?: string; readonly Hostname?: string; readonly Port?: number; readonly StatusCode?: number };
    /** The proxy answers with this status. */
    readonly DirectResponse?: { readonly StatusCode: number };
    readonly RequestTimeout?: string;
    readonly IdleTimeout?: string;
    readonly NumRetries?: number;
    readonly RetryOnConnectFailure?: boolean;
    readonly RetryOn?: readonly string[];
    readonly RetryOnStatusCodes?: readonly number[];
  };
}

export interface RouteMatch {
  readonly PathExact?: string;
  readonly PathPrefix?: string;
  readonly PathRegex?: string;
  readonly CaseInsensitive?: boolean;
  readonly Header?: readonly RouteValueMatch[];
  readonly QueryParam?: readonly RouteValueMatch[];
  readonly Methods?: readonly string[];
}

/** A condition for a header or a query parameter. Only headers have `Prefix`, `Suffix` and `Invert`. */
export interface RouteValueMatch {
  readonly Name: string;
  readonly Present?: boolean;
  readonly Exact?: string;
  readonly Prefix?: string;
  readonly Suffix?: string;
  readonly Regex?: string;
  readonly Invert?: boolean;
}

export interface ChainLoadBalancer {
  readonly Policy?: string;
  readonly RingHashConfig?: { readonly MinimumRingSize?: number; readonly MaximumRingSize?: number };
  readonly LeastRequestConfig?: { readonly ChoiceCount?: number };
  readonly HashPolicies?: readonly {
    readonly Field?: string;
    readonly FieldValue?: string;
    /** `TTL` is in nanoseconds. */
    readonly CookieConfig?: { readonly Session?: boolean; readonly TTL?: number; readonly Path?: string };
    readonly SourceIP?: boolean;
    readonly Terminal?: boolean;
  }[];
}

/** Body of POST /v1/discovery-chain/:service: the settings of one upstream, which take precedence over config entries. */
export const chainOverrides = object({
  OverrideMeshGateway: object({ Mode: string() }),
  OverrideProtocol: string(),
  OverrideConnectTimeout: duration(),
});
export type ChainOverrides = Immutable<Infer<typeof chainOverrides>>;
