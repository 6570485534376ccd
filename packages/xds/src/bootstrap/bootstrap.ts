import { type Cluster, type Listener, namedConfig, type TransportSocket } from '../proto/index.ts';
import { envoyServerIdentity } from '../resources/server-identity.ts';
import { buildAdminListeners } from './admin-listeners.ts';
import { type Bootstrap, type BootstrapOptions, type BootstrapSettings, decodeBootstrapSettings, parseFragments } from './options.ts';
import { fixedCluster, targetAddress } from './fixed-cluster.ts';
import { buildStatsSinks } from './stats-sinks.ts';
import { buildStatsTags } from './stats-tags.ts';
import { renderBootstrapTemplate } from './template.ts';

const AGENT_CLUSTER = 'local_agent';
/** Envoy's own limit of 100 is too low for expressions that match SPIFFE IDs. */
const MAX_REGEX_PROGRAM_SIZE = 1_048_576;

/**
 * The JSON with which Envoy starts. It contains the token.
 * @throws Error that names the key of `config` that is unusable
 */
export function buildBootstrap(options: BootstrapOptions): string {
  const settings = decodeBootstrapSettings(options.config);
  const standard = standardBootstrap(options, settings);
  const template = settings.envoy_bootstrap_json_tpl;
  return JSON.stringify(template === '' ? standard : renderBootstrapTemplate(template, options, standard), undefined, 2);
}

function standardBootstrap(options: BootstrapOptions, settings: BootstrapSettings): Bootstrap {
  const stats = buildStatsSinks(options, settings);
  const admin = buildAdminListeners(options, settings);
  const ownClusters = parseFragments<Cluster>(settings, 'envoy_extra_static_clusters_json');
  const isReplaced = ({ name }: Cluster): boolean => ownClusters.some((own) => own.name === name);
  return {
    admin: adminInterface(options),
    node: {
      cluster: options.service,
      id: options.proxyId,
      metadata: {
        ...(options.nodeName && { node_name: options.nodeName }),
        namespace: 'default',
        partition: 'default',
        // The agent needs these two fields to configure access logs, because Envoy would reject a listener that names an unknown cluster.
        lictor_agent_cluster: AGENT_CLUSTER,
        ...(options.token?.isEmpty === false && { lictor_holds_token: true }),
      },
    },
    layered_runtime: { layers: [{ name: 'base', static_layer: { 're2.max_program_size.error_level': MAX_REGEX_PROGRAM_SIZE } }] },
    static_resources: {
      clusters: [
        agentCluster(options),
        ...ownClusters,
        ...[...admin.clusters, ...stats.clusters].filter((cluster) => !isReplaced(cluster)),
      ],
      listeners: [...parseFragments<Listener>(settings, 'envoy_extra_static_listeners_json'), ...admin.listeners],
    },
    stats_sinks: stats.sinks,
    stats_flush_interval: stats.flushInterval,
    stats_config: parseFragments(settings, 'envoy_stats_config_json')[0] ?? {
      stats_tags: buildStatsTags(options, settings.envoy_stats_tags),
      use_all_default_tags: true,
    },
    tracing: parseFragments(settings, 'envoy_tracing_json')[0],
    dynamic_resources: dynamicResources(options),
  };
}

function adminInterface({ adminAddress, adminAccessLogs = [], adminAccessLogPath: path }: BootstrapOptions): Bootstrap['admin'] {
  const address = targetAddress(adminAddress);
  if (adminAccessLogs.length > 0 || !path) return { address, access_log: adminAccessLogs };
  return {
    address,
    access_log: [namedConfig('envoy.access_loggers.file', 'envoy.extensions.access_loggers.file.v3.FileAccessLog', { path })],
  };
}

function agentCluster({ xdsAddress, xdsTls }: BootstrapOptions): Cluster {
  return { ...fixedCluster(AGENT_CLUSTER, xdsAddress, 'http2'), connect_timeout: '1s', transport_socket: xdsTls && agentTls(xdsTls) };
}

function agentTls({ caPem, serverName }: NonNullable<BootstrapOptions['xdsTls']>): TransportSocket {
  const identity = serverName ? envoyServerIdentity(serverName) : undefined;
  return namedConfig('tls', 'envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext', {
    sni: identity?.sni,
    common_tls_context: {
      // As a client, Envoy offers only TLS 1.2 by default, which an agent may refuse.
      tls_params: { tls_maximum_protocol_version: 'TLSv1_3' },
      alpn_protocols: ['h2'],
      validation_context: {
        trusted_ca: { inline_string: caPem },
        match_typed_subject_alt_names: identity?.match_typed_subject_alt_names,
      },
    },
  });
}

function dynamicResources({ token }: BootstrapOptions): Bootstrap['dynamic_resources'] {
  // The timeout is off, so that Envoy does not report that it is ready before it has its configuration.
  const source = { ads: {}, initial_fetch_timeout: '0s', resource_api_version: 'V3' } as const;
  const initial_metadata = [{ key: 'x-consul-token', value: token?.reveal() ?? '' }];
  return {
    lds_config: source,
    cds_config: source,
    ads_config: {
      api_type: 'DELTA_GRPC',
      transport_api_version: 'V3',
      // The node lists all of Envoy's extensions, which would add tens of kilobytes to every acknowledgement.
      set_node_on_first_message_only: true,
      grpc_services: [{ envoy_grpc: { cluster_name: AGENT_CLUSTER }, initial_metadata }],
    },
  };
}
