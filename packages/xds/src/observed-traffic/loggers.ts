import { CLIENT_CERT_HEADER } from '@lictor/mesh/internal';
import {
  type FilterChain,
  HTTP_MANAGER,
  type HttpManager,
  namedConfig,
  type ProtoMessage,
  protoDuration,
  type Resources,
  typeUrlOf,
} from '../proto/index.ts';
import type { ResourceSet } from '../resources/resource-set.ts';
import { ISSUER_TAG, REMINDER_TAG } from './entries.ts';

/** Where an Envoy sends its access logs: a cluster of its bootstrap, and the log name by which the agent recognises it. */
export interface TrafficLog {
  readonly cluster: string;
  readonly name: string;
}

type AccessLog = ProtoMessage<'envoy.config.accesslog.v3.AccessLog'>;
type LogStream = ProtoMessage<'envoy.extensions.access_loggers.grpc.v3.CommonGrpcAccessLogConfig'>;
type LogFilter = NonNullable<AccessLog['filter']>;

/**
 * Envoy makes an entry this often while a call is open. The entry at the start of a connection is not used, because it precedes the
 * handshake.
 */
export const PERIOD_MS = 1000;
/** Separates the first periodic entry of a call, whose duration is shorter than this, from the later ones. */
const FIRST_PERIOD_END_MS = 1900;
const FLUSH_MS = 250;
const BUFFER_BYTES = 65_536;
const LOGGER = 'lictor.traffic';
const TCP_PROXY = 'envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy';

/**
 * Minor versions of Envoy: the oldest that Lictor supports, and the first that is known to accept the issuer tag. An older Envoy might
 * reject the whole listener.
 */
const LOGGERS_SINCE = 36;
const ISSUER_TAG_SINCE = 40;

const PERIODIC_TYPES = ['TcpPeriodic', 'DownstreamPeriodic'] as const;
const NOT_PERIODIC: LogFilter = { log_type_filter: { types: PERIODIC_TYPES, exclude: true } };
const FIRST_AND_LAST: LogFilter = { or_filter: { filters: [NOT_PERIODIC, lasts('LE', FIRST_PERIOD_END_MS)] } };
/** The later periodic entries only keep an open call visible in the observed traffic, so a sample of 10% is enough. */
const REMINDERS: LogFilter = {
  and_filter: {
    filters: [
      { log_type_filter: { types: PERIODIC_TYPES } },
      lasts('GE', FIRST_PERIOD_END_MS),
      { runtime_filter: { runtime_key: `${LOGGER}.reminders`, percent_sampled: { numerator: 10 }, use_independent_randomness: true } },
    ],
  },
};

/** Makes the chains that apply intentions log their calls to the agent. It comes after the extensions, whose loggers need a filter too. */
export function addTrafficLoggers(
  resources: Resources,
  { snapshot, registration }: ResourceSet,
  log: TrafficLog,
  envoyVersion = '',
): Resources {
  if (registration.Kind !== 'connect-proxy' && registration.Kind !== 'terminating-gateway') return resources;
  const minor = Number(envoyVersion.split('.')[1]) || 0;
  if (minor < LOGGERS_SINCE) return resources;
  const isExported = [snapshot, ...(snapshot.Gateway?.Terminated ?? [])].some(({ Inbound }) => (Inbound.Peers ?? []).length > 0);
  const tcpTags = minor >= ISSUER_TAG_SINCE ? [{ tag: ISSUER_TAG, value: '%DOWNSTREAM_PEER_ISSUER_SERIAL%' }] : [];
  const tcp = loggerPair(log, tcpTags, (common_config) =>
    namedConfig(LOGGER, 'envoy.extensions.access_loggers.grpc.v3.TcpGrpcAccessLogConfig', { common_config }),
  );
  const http = loggerPair(log, [], (common_config) =>
    namedConfig(LOGGER, 'envoy.extensions.access_loggers.grpc.v3.HttpGrpcAccessLogConfig', {
      common_config,
      additional_request_headers_to_log: isExported ? [CLIENT_CERT_HEADER] : undefined,
      additional_response_headers_to_log: ['grpc-status'],
      additional_response_trailers_to_log: ['grpc-status'],
    }),
  );
  const loggers = new Map<unknown, readonly AccessLog[]>().set(typeUrlOf(TCP_PROXY), tcp).set(typeUrlOf(HTTP_MANAGER), http);
  const listeners = resources.listeners.map((listener) => ({
    ...listener,
    filter_chains: listener.filter_chains?.map((chain) => withLoggers(chain, loggers)),
    default_filter_chain: listener.default_filter_chain && withLoggers(listener.default_filter_chain, loggers),
  }));
  return { ...resources, listeners };
}

/**
 * The entry of an open call has no duration, so reminders come from a second logger, with a tag. Envoy opens a stream for each distinct
 * `LogStream`, which is why nothing in it names the service of a gateway.
 */
function loggerPair(
  log: TrafficLog,
  tags: NonNullable<LogStream['custom_tags']>,
  create: (stream: LogStream) => AccessLog,
): readonly AccessLog[] {
  const stream: LogStream = {
    log_name: log.name,
    grpc_service: { envoy_grpc: { cluster_name: log.cluster } },
    transport_api_version: 'V3',
    buffer_flush_interval: protoDuration(FLUSH_MS),
    buffer_size_bytes: BUFFER_BYTES,
  };
  return [
    { ...create({ ...stream, custom_tags: tags }), filter: FIRST_AND_LAST },
    { ...create({ ...stream, custom_tags: [...tags, { tag: REMINDER_TAG, literal: { value: 'true' } }] }), filter: REMINDERS },
  ];
}

function withLoggers(chain: FilterChain, loggers: ReadonlyMap<unknown, readonly AccessLog[]>): FilterChain {
  const { filters = [], transport_socket } = chain;
  const last = filters.at(-1);
  const pair = loggers.get(last?.typed_config?.['@type']);
  if (transport_socket === undefined || last?.typed_config === undefined || pair === undefined) return chain;
  const { access_log = [], http_filters = [] } = last.typed_config as HttpManager;
  const hasIntentions = [...filters, ...http_filters].some(({ name }) => name?.endsWith('.rbac'));
  // A user's listener with its own logging intervals gets no loggers, because first entries could not be told from later ones.
  const hasOwnTimes = Object.keys(last.typed_config).some((key) => /^(?:flush_)?access_log_/.test(key));
  if (!hasIntentions || hasOwnTimes) return chain;
  const typed_config = {
    ...last.typed_config,
    access_log_options: { access_log_flush_interval: protoDuration(PERIOD_MS) },
    access_log: [...access_log.map(withoutPeriodicEntries), ...pair],
  };
  return { ...chain, filters: filters.with(-1, { ...last, typed_config }) };
}

function withoutPeriodicEntries({ filter, ...log }: AccessLog): AccessLog {
  return { ...log, filter: filter === undefined ? NOT_PERIODIC : { and_filter: { filters: [filter, NOT_PERIODIC] } } };
}

function lasts(op: 'LE' | 'GE', durationMs: number): LogFilter {
  return { duration_filter: { comparison: { op, value: { default_value: durationMs, runtime_key: `${LOGGER}.first_period_ms` } } } };
}
