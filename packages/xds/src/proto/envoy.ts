import type { ProtoMessage } from './messages.ts';

/** The types of resources that Envoy discovers. */
export const RESOURCE_TYPES = {
  secrets: 'envoy.extensions.transport_sockets.tls.v3.Secret',
  clusters: 'envoy.config.cluster.v3.Cluster',
  endpoints: 'envoy.config.endpoint.v3.ClusterLoadAssignment',
  listeners: 'envoy.config.listener.v3.Listener',
  routes: 'envoy.config.route.v3.RouteConfiguration',
  filters: 'envoy.config.core.v3.TypedExtensionConfig',
} as const;
export type ResourceKind = keyof typeof RESOURCE_TYPES;
export type Resource<Kind extends ResourceKind = ResourceKind> = ProtoMessage<(typeof RESOURCE_TYPES)[Kind]>;

/** The configuration of one Envoy. Each resource has a `name` that is unique in its kind; that of endpoints is `cluster_name`. */
export type Resources = { readonly [Kind in Exclude<ResourceKind, 'filters'>]: readonly Resource<Kind>[] } & {
  /** The filters that listeners discover by ECDS. Absent when they contain all their filters. */
  readonly filters?: readonly Resource<'filters'>[];
  /** Settings that were ignored, each with its reason. */
  readonly warnings: readonly string[];
};

/** The longest name of a resource that a stream accepts from its proxy. */
export const MAX_NAME_LENGTH = 1_024;

export const HTTP_MANAGER = 'envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager';
export const HTTP_OPTIONS = 'envoy.extensions.upstreams.http.v3.HttpProtocolOptions';

export type Cluster = Resource<'clusters'>;
export type Listener = Resource<'listeners'>;
export type EnvoyAddress = ProtoMessage<'envoy.config.core.v3.Address'>;
export type FilterChain = ProtoMessage<'envoy.config.listener.v3.FilterChain'>;
export type NetworkFilter = ProtoMessage<'envoy.config.listener.v3.Filter'>;
export type HttpManager = ProtoMessage<typeof HTTP_MANAGER>;
export type HttpFilter = ProtoMessage<'envoy.extensions.filters.network.http_connection_manager.v3.HttpFilter'>;
export type Route = ProtoMessage<'envoy.config.route.v3.Route'>;
export type TransportSocket = ProtoMessage<'envoy.config.core.v3.TransportSocket'>;

export function socketAddress(address: string, port: number): EnvoyAddress {
  return { socket_address: { address, port_value: port } };
}

export function resourceName(resource: { readonly name?: string | undefined; readonly cluster_name?: string | undefined }): string {
  return resource.name ?? resource.cluster_name ?? '';
}
