import { DEFAULT_CONNECT_TIMEOUT_MS, isHttpLike } from '@lictor/mesh/internal';
import {
  type FilterChain,
  HTTP_MANAGER,
  type HttpManager,
  type Listener,
  protoDuration,
  RESOURCE_TYPES,
  socketAddress,
  typed,
  typeUrlOf,
} from '../proto/index.ts';
import { addFixedCluster, protocolOptions } from './clusters.ts';
import { mustReadEscapeHatch, readEscapeHatch } from './escape-hatches.ts';
import { authorizeConnections, authorizeRequests, inboundChain, lockedOutCallers } from './inbound.ts';
import { addInboundListeners, connectionBalance, maxHeadersKb, tcpProxy } from './listeners.ts';
import { maybeDuration, type ResourceSet } from './resource-set.ts';
import { inboundTls } from './tls.ts';
import { ORIGINAL_DESTINATION } from './transparent/original-destination.ts';

const PUBLIC_LISTENER = 'public_listener';
const LOCAL_APP = 'local_app';

/** Adds the listener on which a sidecar accepts calls to its service. */
export function addPublicListener(set: ResourceSet): void {
  const { config, registration, snapshot } = set;
  const cluster = addLocalCluster(set);
  // An invalid custom listener fails the build, because the default listener would lack its filters, which may refuse callers.
  const custom = mustReadEscapeHatch(config, 'envoy_public_listener_json', RESOURCE_TYPES.listeners);
  if (custom !== undefined) return addCustomListener(set, custom);
  const port = config.count('bind_port') || registration.Port;
  if (port <= 0) return;
  const unset = config.flag('disable_default_timeouts') ? 0 : undefined;
  const action = {
    timeout: maybeDuration(config.count('local_request_timeout_ms') ?? unset),
    idle_timeout: maybeDuration(config.count('local_idle_timeout_ms') ?? unset),
  };
  const { Service: service, Leaf: leaf, Inbound: inbound } = snapshot;
  const secured = inboundChain(set, { service, leaf, inbound, statPrefix: PUBLIC_LISTENER, cluster, action });
  addInboundListeners(set, PUBLIC_LISTENER, port, {
    connection_balance_config: connectionBalance(config.text('balance_inbound_connections')),
    ...publicChains(set, secured, cluster, port),
  });
}

/** Adds the cluster of the sidecar's own application. */
export function addLocalCluster(set: ResourceSet): string {
  const { config, registration, snapshot } = set;
  const custom = readEscapeHatch(config, 'envoy_local_cluster_json', RESOURCE_TYPES.clusters, set.warn);
  if (custom !== undefined) return set.add('clusters', custom.name ?? LOCAL_APP, custom);
  const { LocalServiceAddress, LocalServicePort, LocalServicePorts: named = [], LocalServiceSocketPath: path } = registration.Proxy;
  const port = LocalServicePort || ((named.find(({ Default }) => Default) ?? named[0])?.Port ?? 0);
  const max_connections = config.count('max_inbound_connections');
  return addFixedCluster(set, LOCAL_APP, path === '' ? socketAddress(LocalServiceAddress || '127.0.0.1', port) : { pipe: { path } }, {
    connect_timeout: protoDuration(config.count('local_connect_timeout_ms') || DEFAULT_CONNECT_TIMEOUT_MS),
    circuit_breakers: max_connections ? { thresholds: [{ max_connections }] } : undefined,
    ...protocolOptions(snapshot.Inbound.Protocol),
  });
}

function addCustomListener(set: ResourceSet, custom: Listener): void {
  set.add('listeners', custom.name ?? PUBLIC_LISTENER, {
    ...custom,
    filter_chains: custom.filter_chains?.map((chain) => secure(set, chain)),
    default_filter_chain: custom.default_filter_chain && secure(set, custom.default_filter_chain),
  });
}

/** Every chain gets mutual TLS and the intentions. They apply to requests where the chain reads HTTP, and otherwise to connections. */
function secure(set: ResourceSet, { filters = [], ...chain }: FilterChain): FilterChain {
  const { Service, Leaf, Inbound } = set.snapshot;
  const last = filters.at(-1);
  if (!isHttpLike(Inbound.Protocol) || last?.typed_config?.['@type'] !== typeUrlOf(HTTP_MANAGER)) {
    const authorized = authorizeConnections(set, Service, Inbound, filters);
    return mergeChains(chain, { ...authorized, transport_socket: inboundTls(set, Leaf, Inbound, false) });
  }
  const manager = { max_request_headers_kb: maxHeadersKb(set.config), ...(last.typed_config as HttpManager) };
  const typed_config = typed(HTTP_MANAGER, authorizeRequests(set, Service, Inbound, manager));
  return mergeChains(chain, {
    ...lockedOutCallers(Inbound),
    transport_socket: inboundTls(set, Leaf, Inbound, true),
    filters: filters.with(-1, { ...last, typed_config }),
  });
}

/** Keeps the metadata of both chains, because the user's filters may read theirs, and Lictor's drains the connections of denied callers. */
function mergeChains(custom: FilterChain, added: FilterChain): FilterChain {
  const filter_metadata = { ...custom.metadata?.filter_metadata, ...added.metadata?.filter_metadata };
  return { ...custom, ...added, ...(added.metadata && { metadata: { ...custom.metadata, filter_metadata } }) };
}

/** The chains of the public listener. In permissive mode, a connection that was meant for the application's own port passes unchecked. */
function publicChains(set: ResourceSet, secured: FilterChain, cluster: string, publicPort: number): Listener {
  const { Mode, LocalServicePort: port, TransparentProxy } = set.registration.Proxy;
  // The filter is there in strict mode too, so that a change of the mode drains no connection of the mesh.
  const strict = { filter_chains: [secured], listener_filters: Mode === 'transparent' ? [ORIGINAL_DESTINATION] : undefined };
  if (!set.snapshot.Inbound.IsPermissive) return strict;
  if (Mode !== 'transparent' || port <= 0 || port === publicPort) {
    set.warn("MutualTLSMode permissive is ignored, because Envoy needs transparent mode and a service port other than the sidecar's");
    return strict;
  }
  if (TransparentProxy.DialedDirectly) set.warn("DialedDirectly does not work at the service's own port while MutualTLSMode is permissive");
  const plain = { filter_chain_match: { destination_port: port }, filters: [tcpProxy(set, 'permissive_public_listener', cluster)] };
  return { ...strict, filter_chains: [secured, plain] };
}
