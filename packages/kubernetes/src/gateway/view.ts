import type {
  ConfigMap,
  Deployment,
  KubeObject,
  KubeSecret,
  Namespace,
  ObjectName,
  Pod,
  Service,
  ServiceAccount,
} from '../api/resources.ts';
import type { NameTable } from '../identity/name-table.ts';
import type { Installation } from '../inject/dataplane-container.ts';
import type { EntryOutcome } from '../resources/entry-reconciler.ts';
import type {
  GatewayClassConfig,
  GatewayPolicy,
  MeshServiceResource,
  RouteAuthFilter,
  RouteRetryFilter,
  RouteTimeoutFilter,
} from './consul-objects.ts';
import type { GatewayEntry } from './entries.ts';
import type { BackendTlsPolicy, Gateway, GatewayClass, GrpcRoute, HttpRoute, ListenerSet, ReferenceGrant, Route } from './objects.ts';

/** The kinds that the translation reads, with the type of their objects. */
export interface Kinds {
  readonly GatewayClass: GatewayClass;
  readonly XMesh: GatewayClass;
  readonly Gateway: Gateway;
  readonly ListenerSet: ListenerSet;
  readonly HTTPRoute: HttpRoute;
  readonly GRPCRoute: GrpcRoute;
  readonly TLSRoute: Route;
  readonly TCPRoute: Route;
  readonly BackendTLSPolicy: BackendTlsPolicy;
  readonly ReferenceGrant: ReferenceGrant;
  readonly GatewayClassConfig: GatewayClassConfig;
  readonly GatewayPolicy: GatewayPolicy;
  readonly MeshService: MeshServiceResource;
  readonly RouteAuthFilter: RouteAuthFilter;
  readonly RouteRetryFilter: RouteRetryFilter;
  readonly RouteTimeoutFilter: RouteTimeoutFilter;
  readonly Namespace: Namespace;
  /** Only those of the type `kubernetes.io/tls`. */
  readonly Secret: KubeSecret;
  /** Only their key `ca.crt`. */
  readonly ConfigMap: ConfigMap;
  readonly Service: Service;
  readonly ServiceAccount: ServiceAccount;
  readonly Deployment: Deployment;
}

export interface Objects<T extends KubeObject> {
  get(name: ObjectName): T | undefined;
  /** Returns the objects of one namespace, or else of all. */
  list(namespace?: string): readonly T[];
}

/** What is known of the services in the mesh. */
export interface MeshFacts {
  protocolOf(service: string): string;
  /** Returns the namespace whose pods have this name in the mesh. A name that namespaces share has none. */
  holderOf(service: string): string | undefined;
  /** Returns the pods in the mesh that a Service selects. */
  podsOf(service: Service): readonly Pod[];
  /** Whether a Service has no selector and no endpoints. */
  awaitsEndpoints(service: Service): boolean;
  /** Returns the Services that select a pod. */
  servicesOf(pod: Pod): readonly Service[];
}

/** Everything from which the translation works. */
export interface View extends Installation {
  readonly objects: { readonly [Kind in keyof Kinds]: Objects<Kinds[Kind]> };
  readonly mesh: MeshFacts;
  readonly names: NameTable;
  /** Returns the outcome of the last attempt to write the entry as it is given, or undefined before the first. */
  readonly outcomeOf: (entry: GatewayEntry) => EntryOutcome | undefined;
  /** Returns why the API server has refused the last write of an object that runs a Gateway. */
  readonly refusalOf: (kind: string, name: ObjectName) => string | undefined;
}
