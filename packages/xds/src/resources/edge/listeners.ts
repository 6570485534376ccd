import type { Steps } from '@lictor/base';
import { EDGE_LIMITS } from '@lictor/mesh/internal';
import type { EdgeCertificate, EdgeListener, EdgeSnapshot, IssuedCert } from '@lictor/protocol/internal';
import {
  type FilterChain,
  namedConfig,
  type NetworkFilter,
  protoDuration,
  socketAddress,
  type TransportSocket,
} from '../../proto/index.ts';
import { connectionLimit, normalizeRequests } from '../inbound.ts';
import { addListener, httpManager, maxHeadersKb, tcpProxy } from '../listeners.ts';
import type { ResourceSet } from '../resource-set.ts';
import { addCertificate, alpnOf, CLIENT_CERTIFICATES, DOWNSTREAM_TLS, TLS_INSPECTOR, tlsParameters } from '../tls.ts';
import { RESPONSE_FILTER } from './response-filter.ts';
import { addEdgeRoutes, findBackend } from './routes.ts';

const HANDSHAKE_TIMEOUT_MS = 10_000;
const HEADERS_TIMEOUT_MS = 30_000;
const MAX_CONNECTIONS = 16_384;
/** With Envoy's default windows each client could fill hundreds of megabytes. */
const HTTP2_LIMITS = { max_concurrent_streams: 1024, initial_stream_window_size: 256 * 1024, initial_connection_window_size: 1024 * 1024 };
/** The fault filter has no effect until the routes of a service configure it. */
const FAULTS = namedConfig('envoy.filters.http.fault', 'envoy.extensions.filters.http.fault.v3.HTTPFault', {});

/** Adds the listeners of an ingress or API gateway, at each of its addresses. */
export function* addEdgeListeners(set: ResourceSet): Steps {
  const { Edge, Addresses = [] } = set.snapshot.Gateway ?? {};
  if (Edge === undefined) throw new Error('the snapshot lacks the listeners of the gateway');
  for (const problem of Edge.Problems) set.warn(problem);
  for (const listener of Edge.Listeners) {
    yield;
    const filter_chains = yield* (listener.ByServerName ? serverNameChains : filterChains)(set, listener, Edge);
    if (filter_chains.length === 0) continue;
    const listener_filters = listener.Certificates.length > 0 || listener.ByServerName ? [TLS_INSPECTOR] : undefined;
    for (const { Host } of Addresses) {
      const fields = { traffic_direction: 'OUTBOUND', listener_filters, filter_chains } as const;
      addListener(set, listener.Service || listener.Protocol, socketAddress(Host, listener.Port), fields);
    }
  }
}

/** Envoy closes the connections of a chain without filters. */
function* serverNameChains(set: ResourceSet, { ByServerName = [] }: EdgeListener, edge: EdgeSnapshot): Steps<readonly FilterChain[]> {
  const chains: FilterChain[] = [];
  for (const listener of ByServerName) {
    const [chain] = yield* filterChains(set, listener, edge);
    const server_names = listener.ServerName === '*' ? undefined : [listener.ServerName];
    chains.push({ ...chain, filter_chain_match: { server_names, transport_protocol: 'tls' } });
  }
  return chains;
}

/** One chain for each certificate with server names, and a default chain unless no host or service remains for it. */
function* filterChains(set: ResourceSet, listener: EdgeListener, { Leaf }: EdgeSnapshot): Steps<readonly FilterChain[]> {
  const { Certificates, Protocol } = listener;
  const limit = connectionLimit(set.config.count('max_inbound_connections') || MAX_CONNECTIONS);
  const chainOf = (certificates: readonly EdgeCertificate[], filter: NetworkFilter): FilterChain => ({
    filters: [...limit, filter],
    ...(certificates.length > 0 && {
      transport_socket: edgeTls(set, listener, certificates, Leaf),
      transport_socket_connect_timeout: protoDuration(set.config.count('handshake_timeout_ms') || HANDSHAKE_TIMEOUT_MS),
    }),
  });
  const shared = Protocol === 'tcp' ? tcpFilter(set, listener) : yield* httpFilter(set, listener, undefined);
  const named: FilterChain[] = [];
  for (const certificate of Certificates.filter(({ ServerNames }) => ServerNames.length > 0)) {
    const filter = (yield* httpFilter(set, listener, certificate.Name)) ?? shared;
    if (filter) named.push({ filter_chain_match: { server_names: certificate.ServerNames }, ...chainOf([certificate], filter) });
  }
  const defaults = Certificates.filter(({ ServerNames }) => ServerNames.length === 0);
  return shared === undefined ? named : [...named, chainOf(defaults, shared)];
}

function tcpFilter(set: ResourceSet, { Service }: EdgeListener): NetworkFilter | undefined {
  const upstream = findBackend(set, Service);
  return upstream && tcpProxy(set, upstream.statPrefix, upstream.addCluster());
}

/** Serves the hosts that belong to this certificate, or to none. Undefined when there are no such hosts. */
function* httpFilter(
  set: ResourceSet,
  listener: EdgeListener & { readonly ServerName?: string },
  certificate: string | undefined,
): Steps<NetworkFilter | undefined> {
  const { Port, Protocol, VirtualHosts, MaxRequestHeadersKB } = listener;
  if (!VirtualHosts.some(({ Certificate }) => Certificate === certificate)) return undefined;
  const name = [Port, certificate ?? listener.ServerName].filter((part) => part !== undefined).join('_');
  const manager = normalizeRequests(set, {
    stat_prefix: `ingress_upstream_${certificate === undefined ? Port : name}`,
    rds: yield* addEdgeRoutes(set, name, listener, certificate),
    http_filters: [RESPONSE_FILTER, FAULTS],
    use_remote_address: !set.config.flag('trust_forwarded_headers'),
    preserve_external_request_id: true,
    max_request_headers_kb: MaxRequestHeadersKB ?? maxHeadersKb(set.config) ?? EDGE_LIMITS.headersKB,
    request_headers_timeout: protoDuration(HEADERS_TIMEOUT_MS),
    common_http_protocol_options: { idle_timeout: protoDuration(EDGE_LIMITS.idleMs) },
    http2_protocol_options: HTTP2_LIMITS,
  });
  return httpManager(set, Protocol, manager);
}

/** TLS for clients outside the mesh. Of several certificates Envoy takes the one with the client's server name. */
function edgeTls(set: ResourceSet, listener: EdgeListener, certificates: readonly EdgeCertificate[], leaf: IssuedCert): TransportSocket {
  return namedConfig('tls', DOWNSTREAM_TLS, {
    common_tls_context: {
      tls_params: tlsParameters(listener.TLS),
      alpn_protocols: alpnOf(listener.Protocol),
      tls_certificate_sds_secret_configs: certificates.map((certificate) => addSecret(set, certificate, leaf)),
      ...(listener.ClientCA && { validation_context: { trusted_ca: { inline_string: listener.ClientCA } } }),
    },
    ...(listener.ClientCA && CLIENT_CERTIFICATES),
  });
}

function addSecret(set: ResourceSet, { Name, Source }: EdgeCertificate, leaf: IssuedCert): ReturnType<typeof addCertificate> {
  if (Source.Kind === 'leaf') return addCertificate(set, 'edge-leaf', leaf);
  if (Source.Kind === 'sds') {
    const grpc_services = [{ envoy_grpc: { cluster_name: Source.ClusterName } }];
    const api_config_source = { api_type: 'GRPC', transport_api_version: 'V3', grpc_services } as const;
    return { name: Source.CertResource, sds_config: { api_config_source, resource_api_version: 'V3' } };
  }
  const { Kind, Certificate, PrivateKey } = Source;
  if (Kind === 'inline') return addCertificate(set, `inline-certificate:${Name}`, { CertPEM: Certificate, PrivateKeyPEM: PrivateKey });
  // Envoy reads the files of a secret again when one is moved into their folder.
  const tls_certificate = { certificate_chain: { filename: Certificate }, private_key: { filename: PrivateKey } };
  return { name: set.add('secrets', `file-system-certificate:${Name}`, { tls_certificate }), sds_config: set.ads };
}
