import { parseHostPort } from '@lictor/base';
import { telemetrySocketPath } from '@lictor/mesh/internal';
import { parseDuration } from '@lictor/protocol/internal';
import { type Cluster, namedConfig, protoDuration, type ProtoMessage } from '../proto/index.ts';
import { fixedCluster, targetAddress } from './fixed-cluster.ts';
import {
  type Bootstrap,
  type BootstrapOptions,
  type BootstrapSettings,
  decodeBootstrapSettings,
  parseFragments,
  type SocketTarget,
} from './options.ts';

type StatsSink = ProtoMessage<'envoy.config.metrics.v3.StatsSink'>;

const COLLECTOR_CLUSTER = 'consul_telemetry_collector_loopback';
const STATSD_SINKS = [
  { key: 'envoy_statsd_url', name: 'envoy.stat_sinks.statsd', type: 'envoy.config.metrics.v3.StatsdSink' },
  { key: 'envoy_dogstatsd_url', name: 'envoy.stat_sinks.dog_statsd', type: 'envoy.config.metrics.v3.DogStatsdSink' },
] as const;

interface StatsdServer {
  readonly address: SocketTarget;
  /** The proxy's own tags. Undefined for plain StatsD, which has no tags. */
  readonly tags: readonly string[] | undefined;
}

interface StatsSinks {
  readonly sinks: readonly StatsSink[];
  readonly clusters: readonly Cluster[];
  readonly flushInterval: Bootstrap['stats_flush_interval'];
}

/** Where Envoy sends its statistics, and how often. */
export function buildStatsSinks({ environment, proxyId }: BootstrapOptions, settings: BootstrapSettings): StatsSinks {
  const sinks = [
    ...STATSD_SINKS.filter(({ key }) => settings[key] !== '').map(({ key, name, type }) =>
      namedConfig(name, type, { address: targetAddress(parseSinkUrl(key, settings[key], environment)) }),
    ),
    ...parseFragments<StatsSink>(settings, 'envoy_extra_stats_sinks_json'),
  ];
  const flushInterval = parseFlushInterval(settings.envoy_stats_flush_interval);
  const folder = settings.envoy_telemetry_collector_bind_socket_dir;
  if (folder === '') return { sinks, clusters: [], flushInterval };
  const collector = namedConfig('envoy.stat_sinks.metrics_service', 'envoy.config.metrics.v3.MetricsServiceConfig', {
    transport_api_version: 'V3',
    grpc_service: { envoy_grpc: { cluster_name: COLLECTOR_CLUSTER } },
    emit_tags_as_labels: true,
  });
  return {
    sinks: [...sinks, collector],
    clusters: [fixedCluster(COLLECTOR_CLUSTER, { path: telemetrySocketPath(folder, proxyId) }, 'http2')],
    // All sinks share one interval, so the collector's long default applies only when there is no other sink.
    flushInterval: flushInterval ?? (sinks.length === 0 ? '60s' : undefined),
  };
}

/** The StatsD servers of a proxy, and its own tags, for metrics that should arrive beside Envoy's. @throws Error */
export function statsdServersOf({ config, environment }: Pick<BootstrapOptions, 'config' | 'environment'>): readonly StatsdServer[] {
  const settings = decodeBootstrapSettings(config);
  return STATSD_SINKS.filter(({ key }) => settings[key] !== '').map(({ key }) => ({
    address: parseSinkUrl(key, settings[key], environment),
    tags: key === 'envoy_dogstatsd_url' ? settings.envoy_stats_tags.map((tag) => tag.replace('=', ':')) : undefined,
  }));
}

/**
 * `$NAME` stands for a whole URL, and only `HOST_IP` for a part of one. Otherwise central configuration could put any secret of the proxy's
 * environment into an address. For the same reason the error shows the text before its expansion.
 */
function parseSinkUrl(key: string, text: string, environment: BootstrapOptions['environment']): SocketTarget {
  const url = text.startsWith('$')
    ? environment[text.slice(1)]
    : text.replaceAll(/\$\{HOST_IP\}|\$HOST_IP\b/g, () => environment.HOST_IP ?? '');
  const [, scheme, rest = ''] = /^(udp|unix):\/\/(.+?)\/?$/.exec(url ?? '') ?? [];
  if (scheme === 'unix') return { path: rest };
  const address = parseHostPort(rest);
  if (!address?.host) throw new Error(`${key} must be udp://IP:PORT or unix://PATH, and ${JSON.stringify(text)} gives neither`);
  return address;
}

function parseFlushInterval(text: string): StatsSinks['flushInterval'] {
  if (text === '') return undefined;
  const intervalMs = parseDuration(text) ?? 0;
  if (intervalMs <= 0) throw new Error(`envoy_stats_flush_interval must be a duration such as "10s", not ${JSON.stringify(text)}`);
  return protoDuration(intervalMs);
}
