import { hasPathRule, isHttpLike, OpaqueConfig } from '@lictor/mesh/internal';
import type { IssuedCert } from '@lictor/protocol';
import type { InboundSnapshot } from '@lictor/protocol/internal';
import { type FilterChain, type HttpFilter, type HttpManager, type NetworkFilter, namedConfig } from '../proto/index.ts';
import { intentionFilters } from './intention-filters.ts';
import { forAllHosts, httpManager, maxHeadersKb, tcpProxy } from './listeners.ts';
import { acceptRelayedCallers } from './peering.ts';
import { limitRates } from './rate-limits.ts';
import { rbacRules } from './rbac/rules.ts';
import { maybeDuration, type ResourceSet } from './resource-set.ts';
import type { RouteAction } from './routes.ts';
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

/** Mutual TLS, then the intentions, then the service. */
export function inboundChain(set: ResourceSet, { service, leaf, inbound, statPrefix, cluster, action }: Callee): FilterChain {
  const transport_socket = inboundTls(set, leaf, inbound, isHttpLike(inbound.Protocol));
  const config = new OpaqueConfig(inbound.Config, set.warn);
  const limit = connectionLimit(config.count('max_inbound_connections'));
  if (!isHttpLike(inbound.Protocol)) {
    return { transport_socket, filters: [authorizeConnections(set, inbound), ...limit, tcpProxy(set, statPrefix, cluster)] };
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
 * Discovered rules decide only about new requests, and nothing but the drain of its filter chain ends a gRPC stream or a WebSocket in progress.
 * So the chain names the callers that are denied altogether, and changes when one is locked out.
 */
export function lockedOutCallers({ Intentions, Audit }: InboundSnapshot): Pick<FilterChain, 'metadata'> {
  const enforced = Audit === undefined ? Intentions.filter((intention) => intention.Action === 'deny' && intention.Audit !== true) : [];
  const denied = enforced.map(({ SourcePeer, SourceName }) => (SourcePeer ? `${SourcePeer}/${SourceName}` : SourceName)).sort();
  return denied.length === 0 ? {} : { metadata: { filter_metadata: { lictor: { denied } } } };
}

export function authorizeConnections(set: ResourceSet, inbound: InboundSnapshot): NetworkFilter {
  const rules = rbacRules(inbound, {
    trustDomain: set.snapshot.Roots.TrustDomain,
    datacenter: set.snapshot.Datacenter,
    subject: 'connections',
  });
  return namedConfig('envoy.filters.network.rbac', 'envoy.extensions.filters.network.rbac.v3.RBAC', {
    stat_prefix: 'connect_authz',
    ...rules,
  });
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
