import { hasPathRule, isHttpLike, OpaqueConfig, type RateLimits, rateLimitsSchema } from '@lictor/mesh/internal';
import { decode, type InboundSnapshot, type IssuedCert } from '@lictor/protocol/internal';
import {
  type FilterChain,
  type HttpFilter,
  type HttpManager,
  namedConfig,
  type NetworkFilter,
  type Route,
  typed,
  type TypedMessage,
} from '../proto/index.ts';
import { jwtFilters } from './jwt.ts';
import { forAllHosts, httpManager, maxHeadersKb, tcpProxy } from './listeners.ts';
import { acceptRelayedCallers } from './peering.ts';
import { JWT_FILTER } from './rbac/claims.ts';
import { admittedNames } from './rbac/handshake.ts';
import { JOIN_FILTER, joinHeaderLines } from './rbac/headers.ts';
import type { RbacScope } from './rbac/origins.ts';
import { rbacRules } from './rbac/rules.ts';
import { maybeDuration, protoCount, type ResourceSet } from './resource-set.ts';
import { fractionOf, type RouteAction, routeMatch } from './routes.ts';
import { inboundTls } from './tls.ts';

/** A service in whose name a sidecar or a terminating gateway accepts calls. */
export interface Callee {
  readonly service: string;
  readonly leaf: IssuedCert;
  readonly inbound: InboundSnapshot;
  readonly statPrefix: string;
  readonly cluster: string;
  readonly action: RouteAction;
}

const RATE_LIMIT_FILTER = 'envoy.filters.http.local_ratelimit';

/** Placeholders without an effect. They keep the listener unchanged when an intention begins to need one of these filters. */
const NO_TOKENS = namedConfig(JWT_FILTER, 'envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication', {});
const NO_JOINING = namedConfig(JOIN_FILTER, 'envoy.extensions.filters.http.lua.v3.Lua', {});

/** The filter chain for calls to a service: mutual TLS, then the intentions, then the service's cluster. */
export function inboundChain(set: ResourceSet, { service, leaf, inbound, statPrefix, cluster, action }: Callee): FilterChain {
  const transport_socket = inboundTls(set, leaf, inbound, isHttpLike(inbound.Protocol));
  const config = new OpaqueConfig(inbound.Config, set.warn);
  const limit = connectionLimit(config.count('max_inbound_connections'));
  if (!isHttpLike(inbound.Protocol)) {
    return { transport_socket, ...authorizeConnections(set, service, inbound, [...limit, tcpProxy(set, statPrefix, cluster)]) };
  }
  const central = new OpaqueConfig(inbound.ServiceDefaults?.Meta, set.warn);
  const maxAgeMs = config.durationMs('max_connection_age') ?? central.durationMs('lictor-max-connection-age');
  if (config.count('source_requests_per_second') ?? central.count('lictor-source-requests-per-second')) {
    set.warn('source_requests_per_second is ignored, because only the built-in proxy has it');
  }
  const { filters, routes } = limitRates(inbound, { cluster, ...action });
  const manager = authorizeRequests(set, service, inbound, {
    stat_prefix: statPrefix,
    max_request_headers_kb: maxHeadersKb(config),
    route_config: forAllHosts(statPrefix, routes),
    common_http_protocol_options: { max_connection_duration: maybeDuration(maxAgeMs || undefined) },
    http_filters: [...callerMetadata(set), ...filters],
    ...(set.mesh.HTTP?.SanitizeXForwardedClientCert !== true && {
      // Appending would let a caller put a forged identity first.
      forward_client_cert_details: 'SANITIZE_SET',
      set_current_client_cert_details: { subject: true, cert: true, chain: true, dns: true, uri: true },
    }),
  });
  const http = httpManager(set, inbound.Protocol, acceptRelayedCallers(set, inbound, manager));
  return { transport_socket, ...lockedOutCallers(inbound), filters: [...limit, http] };
}

/**
 * Lists the fully denied callers in the chain's metadata, so that a new denial changes the chain and Envoy drains it. Discovered filters
 * apply only to new requests, and only a drain ends a gRPC stream or a WebSocket in progress.
 */
export function lockedOutCallers({ Intentions, Audit }: InboundSnapshot): Pick<FilterChain, 'metadata'> {
  const enforced = Audit === undefined ? Intentions.filter((intention) => intention.Action === 'deny' && intention.Audit !== true) : [];
  const denied = enforced.map(({ SourcePeer, SourceName }) => (SourcePeer ? `${SourcePeer}/${SourceName}` : SourceName)).sort();
  return denied.length === 0 ? {} : { metadata: { filter_metadata: { lictor: { denied } } } };
}

/** Puts the intentions in front of a TCP chain's own filters. */
export function authorizeConnections(
  set: ResourceSet,
  service: string,
  inbound: InboundSnapshot,
  filters: readonly NetworkFilter[],
): FilterChain {
  const rules = rbacRules(set.snapshot, inbound, 'connections');
  const rbac = namedConfig('envoy.filters.network.rbac', 'envoy.extensions.filters.network.rbac.v3.RBAC', {
    stat_prefix: 'connect_authz',
    ...rules,
  });
  if (!set.discoversFilters) return { filters: [rbac, ...filters] };
  // A discovered filter applies only to new connections. The metadata changes with the callers, so that Envoy drains the open ones.
  const peers = ['', ...(inbound.Peers ?? []).map(({ PeerName }) => PeerName)];
  const admitted = peers.map((peer) => admittedNames(inbound, peer));
  return { metadata: { filter_metadata: { lictor: { admitted } } }, filters: [addDiscoveredFilter(set, service, rbac), ...filters] };
}

/** Puts normalisation, JWTs and intentions in front of a connection manager's own filters. */
export function authorizeRequests(set: ResourceSet, service: string, inbound: InboundSnapshot, manager: HttpManager): HttpManager {
  const settings = set.mesh.HTTP?.Incoming?.RequestNormalization;
  const requests = settings?.PathWithEscapedSlashesAction === 'KEEP_UNCHANGED' ? 'requests-with-escaped-slashes' : 'requests';
  const normalizes = settings?.InsecureDisablePathNormalization !== true;
  return normalizeRequests(set, {
    ...manager,
    merge_slashes: manager.merge_slashes || (normalizes && inbound.Intentions.some(hasPathRule)),
    http_filters: [...intentionFilters(set, service, inbound, normalizes ? requests : 'raw-requests'), ...(manager.http_filters ?? [])],
  });
}

/** Applies the mesh entry's settings for paths and for headers with underscores. */
export function normalizeRequests(set: ResourceSet, manager: HttpManager): HttpManager {
  const settings = set.mesh.HTTP?.Incoming?.RequestNormalization;
  const underscores = settings?.HeadersWithUnderscoresAction as 'ALLOW' | 'REJECT_REQUEST' | 'DROP_HEADER' | '' | undefined;
  const slashes = settings?.PathWithEscapedSlashesAction as HttpManager['path_with_escaped_slashes_action'] | '';
  return {
    ...manager,
    normalize_path: settings?.InsecureDisablePathNormalization !== true,
    merge_slashes: manager.merge_slashes || settings?.MergeSlashes === true,
    path_with_escaped_slashes_action: slashes || manager.path_with_escaped_slashes_action,
    common_http_protocol_options: {
      ...manager.common_http_protocol_options,
      ...(underscores && { headers_with_underscores_action: underscores }),
    },
  };
}

export function connectionLimit(max_connections: number | undefined): readonly NetworkFilter[] {
  if (!max_connections) return [];
  const type = 'envoy.extensions.filters.network.connection_limit.v3.ConnectionLimit';
  return [namedConfig('envoy.filters.network.connection_limit', type, { stat_prefix: 'inbound_connection_limit', max_connections })];
}

/** Puts the parts of the caller's identity into the metadata `consul`. It costs every request, so it is left out where nothing can read it. */
function callerMetadata({ registration: { Proxy } }: ResourceSet): readonly HttpFilter[] {
  if ((Proxy.EnvoyExtensions ?? []).length === 0 && Proxy.AccessLogs?.Enabled !== true) return [];
  const pattern = { regex: '^.*;URI=spiffe://([^/]+)(?:/ap/([^/]+))?/ns/([^/]+)/dc/([^/]+)/svc/([^;,]+).*$' };
  const request_rules = ['trust-domain', 'partition', 'namespace', 'datacenter', 'service'].map((key, at) => ({
    header: 'x-forwarded-client-cert',
    on_header_present: { metadata_namespace: 'consul', key, regex_value_rewrite: { pattern, substitution: `\\${at + 1}` } },
  }));
  return [
    namedConfig('envoy.filters.http.header_to_metadata', 'envoy.extensions.filters.http.header_to_metadata.v3.Config', { request_rules }),
  ];
}

/** The routes to a service, one for each path with a limit of its own, and the filter that enforces `RateLimits`. */
function limitRates(inbound: InboundSnapshot, route: RouteAction): { filters: readonly HttpFilter[]; routes: readonly Route[] } {
  const rest = { match: { prefix: '/' }, route };
  const written = inbound.ServiceDefaults?.['RateLimits'];
  if (written === undefined) return { filters: [], routes: [rest] };
  const { InstanceLevel } = decode(rateLimitsSchema, written);
  const limited = InstanceLevel.Routes.map((path) => ({
    match: routeMatch(path),
    route,
    typed_per_filter_config: { [RATE_LIMIT_FILTER]: bucketOf(path) },
  }));
  return { filters: [{ name: RATE_LIMIT_FILTER, typed_config: bucketOf(InstanceLevel) }], routes: [...limited, rest] };
}

function bucketOf({ RequestsPerSecond, RequestsMaxBurst }: Omit<RateLimits['InstanceLevel'], 'Routes'>): TypedMessage {
  const always = { default_value: fractionOf(100) };
  return typed('envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit', {
    stat_prefix: 'inbound',
    ...(RequestsPerSecond > 0 && {
      token_bucket: {
        max_tokens: protoCount(RequestsMaxBurst || RequestsPerSecond),
        tokens_per_fill: protoCount(RequestsPerSecond),
        fill_interval: '1s',
      },
      filter_enabled: always,
      filter_enforced: always,
    }),
  });
}

/**
 * The HTTP filters that enforce a service's intentions. Where Envoy discovers them, it applies a change to the next request of every connection,
 * and answers 500 while one of them is missing. Per-route rules cannot replace them, because routes cannot define JWT providers.
 * @param service the service in whose name the proxy accepts calls
 */
function intentionFilters(
  set: ResourceSet,
  service: string,
  inbound: InboundSnapshot,
  subject: RbacScope['subject'],
): readonly HttpFilter[] {
  const rules = rbacRules(set.snapshot, inbound, subject);
  const rbac = namedConfig('envoy.filters.http.rbac', 'envoy.extensions.filters.http.rbac.v3.RBAC', rules);
  const tokens = jwtFilters(set, inbound.JwtProviders);
  const joining = joinHeaderLines(inbound.Intentions);
  if (!set.discoversFilters) return [...tokens, ...joining, rbac];
  return [tokens[0] ?? NO_TOKENS, joining[0] ?? NO_JOINING, rbac].map((filter) => addDiscoveredFilter(set, service, filter));
}

/** A discovered filter has the name of its resource. A sidecar keeps Envoy's names, by which extensions choose their places. */
function addDiscoveredFilter(set: ResourceSet, service: string, { name, typed_config }: NetworkFilter): NetworkFilter {
  const prefix = set.registration.Kind === 'connect-proxy' ? '' : `${service}/`;
  return {
    name: set.add('filters', `${prefix}${name}`, { typed_config }),
    config_discovery: { config_source: set.ads, type_urls: [typed_config!['@type']] },
  };
}
