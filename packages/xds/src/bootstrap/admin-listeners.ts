import { type HostPort, parseHostPort } from '@lictor/base';
import { type Cluster, HTTP_MANAGER, type Listener, namedConfig, type TransportSocket } from '../proto/index.ts';
import type { BootstrapOptions, BootstrapSettings, PrometheusOptions } from './options.ts';
import { fixedCluster, targetAddress } from './fixed-cluster.ts';

/** A part of the admin interface that may be read at another address. */
interface AdminView {
  readonly name: string;
  readonly address: HostPort | undefined;
  readonly match: { readonly path: string } | { readonly prefix: string };
  readonly adminPath: string;
  readonly cluster: Cluster;
  readonly tls?: PrometheusOptions['tls'];
}

/** The listeners for metrics and readiness. The admin interface itself must stay private, because it controls the proxy. */
export function buildAdminListeners(
  { adminAddress, readyAddress, prometheus = {} }: BootstrapOptions,
  settings: BootstrapSettings,
): { readonly listeners: readonly Listener[]; readonly clusters: readonly Cluster[] } {
  const admin = fixedCluster('self_admin', adminAddress, 'http');
  const { backendPort, scrapePath, tls } = prometheus;
  const views: readonly AdminView[] = [
    {
      name: 'envoy_prometheus_metrics',
      address: parseBindAddress(settings, 'envoy_prometheus_bind_addr'),
      match: { path: scrapePath || '/metrics' },
      adminPath: '/stats/prometheus',
      cluster: backendPort ? fixedCluster('prometheus_backend', { ...adminAddress, port: backendPort }, 'http') : admin,
      tls,
    },
    {
      name: 'envoy_metrics',
      address: parseBindAddress(settings, 'envoy_stats_bind_addr'),
      match: { prefix: '/stats' },
      adminPath: '/stats',
      cluster: admin,
    },
    { name: 'envoy_ready', address: readyAddress, match: { path: '/ready' }, adminPath: '/ready', cluster: admin },
  ];
  const served = views.filter(({ address }) => address !== undefined);
  return { listeners: served.map(viewListener), clusters: [...new Set(served.map(({ cluster }) => cluster))] };
}

function parseBindAddress(settings: BootstrapSettings, key: keyof BootstrapSettings & `${string}_addr`): HostPort | undefined {
  if (settings[key] === '') return undefined;
  const address = parseHostPort(settings[key]);
  if (address === undefined) throw new Error(`${key} must be IP:PORT, not ${JSON.stringify(settings[key])}`);
  return { host: address.host || '0.0.0.0', port: address.port };
}

function viewListener({ name, address, match, adminPath, cluster, tls }: AdminView): Listener {
  // Some paths below /stats change the proxy when they are called by POST.
  const headers = [{ name: ':method', string_match: { safe_regex: { regex: 'GET|HEAD' } } }];
  const routes = [
    { match: { ...match, headers }, route: { cluster: cluster.name, prefix_rewrite: adminPath } },
    { match: { prefix: '/' }, direct_response: { status: 404 } },
  ];
  const manager = namedConfig('envoy.filters.network.http_connection_manager', HTTP_MANAGER, {
    stat_prefix: name,
    codec_type: 'HTTP1',
    normalize_path: true,
    route_config: { name: 'self_admin_route', virtual_hosts: [{ name: 'self_admin', domains: ['*'], routes }] },
    http_filters: [namedConfig('envoy.filters.http.router', 'envoy.extensions.filters.http.router.v3.Router', {})],
  });
  return {
    name: `${name}_listener`,
    address: address && targetAddress(address),
    filter_chains: [{ filters: [manager], transport_socket: tls && scrapeTls(tls) }],
  };
}

function scrapeTls({ certFile, keyFile, caPem }: NonNullable<PrometheusOptions['tls']>): TransportSocket {
  return namedConfig('tls', 'envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext', {
    common_tls_context: {
      tls_certificates: [{ certificate_chain: { filename: certFile }, private_key: { filename: keyFile } }],
      validation_context: { trusted_ca: { inline_string: caPem } },
    },
  });
}
