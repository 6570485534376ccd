import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { requires } from './requires.ts';

/** One listener of an Envoy that carries HTTP or TCP as a sidecar does. All addresses are on loopback. */
export interface EnvoySidecar {
  /** `inbound` accepts mutual TLS and calls the application. `upstream` accepts the application and calls with mutual TLS. */
  readonly direction: 'inbound' | 'upstream';
  readonly port: number;
  readonly targetPort: number;
  readonly isHttp2?: boolean;
  readonly isTcp?: boolean;
  readonly leaf: { readonly CertPEM: string; readonly PrivateKeyPEM?: string };
  readonly rootPem: string;
}

/** The Envoy in `LICTOR_ENVOY`, or the one of scripts/fetch-envoy.sh. @throws Error in CI when there is none */
export function findEnvoy(): string | undefined {
  const path = process.env['LICTOR_ENVOY'] ?? resolve(import.meta.dirname, '../../../node_modules/.cache/envoy/envoy');
  return requires('Envoy (scripts/fetch-envoy.sh, or LICTOR_ENVOY)', existsSync(path)) ? path : undefined;
}

/** Envoy's arguments for a static configuration, which has no filter for intentions. */
export function envoyArguments(...sidecars: readonly EnvoySidecar[]): string[] {
  const resources = sidecars.map(resourcesOf);
  const static_resources = { listeners: resources.map(({ listener }) => listener), clusters: resources.map(({ cluster }) => cluster) };
  return ['--disable-hot-restart', '--log-level', 'error', '--cpuset-threads', '--config-yaml', JSON.stringify({ static_resources })];
}

function resourcesOf({ direction, port, targetPort, isHttp2, isTcp, leaf, rootPem }: EnvoySidecar): { listener: object; cluster: object } {
  const name = `target-${targetPort}`;
  const common_tls_context = {
    tls_certificates: [{ certificate_chain: { inline_string: leaf.CertPEM }, private_key: { inline_string: leaf.PrivateKeyPEM } }],
    validation_context: { trusted_ca: { inline_string: rootPem } },
  };
  const tls = (type: string, more = {}) => ({
    transport_socket: extension(`transport_sockets.tls.v3.${type}`, { common_tls_context, ...more }),
  });
  const manager = extension('filters.network.http_connection_manager.v3.HttpConnectionManager', {
    stat_prefix: direction,
    route_config: { virtual_hosts: [{ name: 'all', domains: ['*'], routes: [{ match: { prefix: '/' }, route: { cluster: name } }] }] },
    http_filters: [extension('filters.http.router.v3.Router')],
  });
  const relay = extension('filters.network.tcp_proxy.v3.TcpProxy', { stat_prefix: direction, cluster: name });
  const chain = {
    filters: [isTcp === true ? relay : manager],
    ...(direction === 'inbound' && tls('DownstreamTlsContext', { require_client_certificate: true })),
  };
  const http2 = extension('upstreams.http.v3.HttpProtocolOptions', { explicit_http_config: { http2_protocol_options: {} } });
  const cluster = {
    name,
    circuit_breakers: { thresholds: [{ max_connections: 16_384 }] },
    load_assignment: { cluster_name: name, endpoints: [{ lb_endpoints: [{ endpoint: onLoopback(targetPort) }] }] },
    ...(isHttp2 === true && { typed_extension_protocol_options: { [http2.name]: http2.typed_config } }),
    ...(direction === 'upstream' && tls('UpstreamTlsContext')),
  };
  return { listener: { ...onLoopback(port), filter_chains: [chain] }, cluster };
}

function extension(type: string, fields: object = {}) {
  const name = `envoy.extensions.${type}`;
  return { name, typed_config: { '@type': `type.googleapis.com/${name}`, ...fields } };
}

function onLoopback(port_value: number): object {
  return { address: { socket_address: { address: '127.0.0.1', port_value } } };
}
