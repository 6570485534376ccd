import { joinHostPort } from '@lictor/base';
import { listenHosts, type OpaqueConfig } from '@lictor/mesh/internal';
import {
  type EnvoyAddress,
  HTTP_MANAGER,
  type HttpManager,
  type Listener,
  type NetworkFilter,
  namedConfig,
  type Resource,
  type Route,
  socketAddress,
} from '../proto/index.ts';
import { accessLogs, listenerLogs } from './access-logs.ts';
import { readEscapeHatch } from './escape-hatches.ts';
import type { ResourceSet } from './resource-set.ts';

export const HTTP_MANAGER_FILTER = 'envoy.filters.network.http_connection_manager';

/** Envoy refuses a listener with a higher limit. */
const MAX_HEADERS_KB = 8192;
const ROUTER = namedConfig('envoy.filters.http.router', 'envoy.extensions.filters.http.router.v3.Router', {});
const GRPC_FILTERS = [
  namedConfig('envoy.filters.http.grpc_stats', 'envoy.extensions.filters.http.grpc_stats.v3.FilterConfig', { stats_for_all_methods: true }),
  namedConfig('envoy.filters.http.grpc_http1_bridge', 'envoy.extensions.filters.http.grpc_http1_bridge.v3.Config', {}),
];

/** The name ends with the address, so a listener that moves is a new one, and the old one drains. */
export function addListener(set: ResourceSet, label: string, address: EnvoyAddress, fields: Listener): void {
  const { pipe, socket_address: socket } = address;
  const place = pipe?.path ?? joinHostPort(socket?.address ?? '', socket?.port_value ?? 0);
  set.add('listeners', `${label}:${place}`, { address, access_log: listenerLogs(set), ...fields });
}

/** Adds a listener at each host at which a sidecar accepts calls. */
export function addInboundListeners(set: ResourceSet, label: string, port: number, fields: Listener): void {
  for (const host of inboundHosts(set)) addListener(set, label, socketAddress(host, port), { traffic_direction: 'INBOUND', ...fields });
}

export function inboundHosts({ config, registration, snapshot }: ResourceSet): readonly string[] {
  return listenHosts(config.text('bind_address') ?? registration.Address, snapshot.Sidecar?.AgentAddress);
}

export function connectionBalance(setting: string | undefined): Listener['connection_balance_config'] {
  return setting === 'exact_balance' ? { exact_balance: {} } : undefined;
}

export function tcpProxy(set: ResourceSet, stat_prefix: string, cluster: string): NetworkFilter {
  const fields = { stat_prefix, cluster, access_log: accessLogs(set) };
  return namedConfig('envoy.filters.network.tcp_proxy', 'envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy', fields);
}

/** An HTTP connection manager with the proxy's logs and tracing. The router is appended to the given filters. */
export function httpManager(set: ResourceSet, protocol: string, { http_filters = [], ...fields }: HttpManager): NetworkFilter {
  return namedConfig(HTTP_MANAGER_FILTER, HTTP_MANAGER, {
    access_log: accessLogs(set),
    // Without a setting Envoy joins the traces of applications, but begins none.
    tracing: readEscapeHatch(set.config, 'envoy_listener_tracing_json', `${HTTP_MANAGER}.Tracing`, set.warn) ?? {
      random_sampling: { value: 0 },
    },
    upgrade_configs: [{ upgrade_type: 'websocket' }],
    ...fields,
    max_request_headers_kb: fields.max_request_headers_kb ?? maxHeadersKb(set.config),
    http_filters: [...http_filters, ...(protocol === 'grpc' ? GRPC_FILTERS : []), ROUTER],
  });
}

/** The setting `max_request_headers_kb`. Undefined leaves the default in place. */
export function maxHeadersKb(config: OpaqueConfig): number | undefined {
  const isValid = (kb: number): boolean => Number.isInteger(kb) && kb >= 0 && kb <= MAX_HEADERS_KB;
  return config.number('max_request_headers_kb', `a whole number up to ${MAX_HEADERS_KB}`, isValid) || undefined;
}

/** Adds routes as a resource of their own, which can change without draining a listener. Returns the `rds` of a connection manager. */
export function addRoutes(set: ResourceSet, name: string, fields: Resource<'routes'>): HttpManager['rds'] {
  const route_config_name = set.add('routes', name, { validate_clusters: set.mesh.ValidateClusters || undefined, ...fields });
  return { route_config_name, config_source: set.ads };
}

export function forAllHosts(name: string, routes: readonly Route[]): Resource<'routes'> {
  return { name, virtual_hosts: [{ name, domains: ['*'], routes }] };
}
