import { adviseDuration, InputError, parseDuration, Secret } from '@lictor/protocol/internal';
import type { BuiltConfig } from '../built-config.ts';
import type { RawReader } from '../source/index.ts';
import type { AddressExpander } from './expand.ts';
import { buildTls } from './tls.ts';

type ListenerParts = Pick<BuiltConfig, 'http' | 'grpc' | 'xdsUpdatesPerSecond' | 'limits' | 'dns' | 'telemetry' | 'tokens'>;

export function buildListeners(raw: RawReader, expander: AddressExpander): ListenerParts {
  return {
    http: buildHttp(raw),
    grpc: {
      tls: buildTls(raw, 'grpc'),
      useAutoCert: raw.boolean('tls.grpc.use_auto_cert'),
      keepaliveIntervalMs: raw.durationMs('performance.grpc_keepalive_interval'),
      keepaliveTimeoutMs: raw.durationMs('performance.grpc_keepalive_timeout'),
    },
    xdsUpdatesPerSecond: raw.float('xds.update_max_per_second'),
    limits: {
      kvMaxValueBytes: raw.integer('limits.kv_max_value_size'),
      txnMaxRequestBytes: raw.integer('limits.txn_max_req_len'),
      rpcHandshakeTimeoutMs: raw.durationMs('limits.rpc_handshake_timeout'),
      rpcMaxConnectionsPerClient: raw.integer('limits.rpc_max_conns_per_client'),
      rpcRate: raw.float('limits.rpc_rate'),
      rpcMaxBurst: raw.integer('limits.rpc_max_burst'),
      rpcClientTimeoutMs: raw.durationMs('limits.rpc_client_timeout'),
    },
    dns: buildDns(raw, expander),
    telemetry: {
      metricsPrefix: raw.string('telemetry.metrics_prefix'),
      prefixFilter: raw.strings('telemetry.prefix_filter'),
      filterDefault: raw.boolean('telemetry.filter_default'),
      prometheusRetentionMs: raw.durationMs('telemetry.prometheus_retention_time'),
      disableHostname: raw.boolean('telemetry.disable_hostname'),
      statsdAddress: raw.string('telemetry.statsd_address'),
      statsiteAddress: raw.string('telemetry.statsite_address'),
      dogstatsdAddress: raw.string('telemetry.dogstatsd_addr'),
      dogstatsdTags: raw.strings('telemetry.dogstatsd_tags'),
      otlp: {
        endpoint: new Secret(raw.string('telemetry.otlp_endpoint')),
        headers: Object.fromEntries(
          Object.entries(raw.stringMap('telemetry.otlp_headers')).map(([name, text]) => [name, new Secret(text)]),
        ),
        intervalMs: raw.durationMs('telemetry.otlp_interval'),
      },
    },
    tokens: {
      default: new Secret(raw.string('acl.tokens.default')),
      agent: new Secret(raw.string('acl.tokens.agent')),
      agentRecovery: new Secret(raw.string('acl.tokens.agent_recovery')),
      replication: new Secret(raw.string('acl.tokens.replication')),
      configFileRegistration: new Secret(raw.string('acl.tokens.config_file_service_registration')),
      dns: new Secret(raw.string('acl.tokens.dns')),
    },
  };
}

function buildHttp(raw: RawReader): BuiltConfig['http'] {
  return {
    blockEndpoints: raw.strings('http_config.block_endpoints'),
    responseHeaders: raw.stringMap('http_config.response_headers'),
    allowWriteFrom: raw.strings('http_config.allow_write_http_from'),
    useCache: raw.boolean('http_config.use_cache'),
    maxHeaderBytes: raw.integer('http_config.max_header_bytes'),
    maxConnectionsPerClient: raw.integer('limits.http_max_conns_per_client'),
    handshakeTimeoutMs: raw.durationMs('limits.https_handshake_timeout'),
    ...buildTls(raw, 'https'),
  };
}

function buildDns(raw: RawReader, expander: AddressExpander): BuiltConfig['dns'] {
  const strategy = raw.string('dns_config.recursor_strategy');
  if (strategy !== 'sequential' && strategy !== 'random') {
    throw new InputError(`dns_config.recursor_strategy: invalid strategy: ${JSON.stringify(strategy)}`, {
      key: 'dns_config.recursor_strategy',
    });
  }
  return {
    allowStale: raw.boolean('dns_config.allow_stale'),
    maxStaleMs: raw.durationMs('dns_config.max_stale'),
    nodeTtlMs: raw.durationMs('dns_config.node_ttl'),
    serviceTtlMs: serviceTtls(raw.stringMap('dns_config.service_ttl')),
    enableTruncate: raw.boolean('dns_config.enable_truncate'),
    onlyPassing: raw.boolean('dns_config.only_passing'),
    recursors: readRecursors(raw, expander),
    recursorStrategy: strategy,
    recursorTimeoutMs: raw.durationMs('dns_config.recursor_timeout'),
    disableCompression: raw.boolean('dns_config.disable_compression'),
    udpAnswerLimit: raw.integer('dns_config.udp_answer_limit'),
    aRecordLimit: raw.integer('dns_config.a_record_limit'),
    nodeMetaTxt: raw.boolean('dns_config.enable_additional_node_meta_txt'),
    soa: {
      refresh: raw.integer('dns_config.soa.refresh'),
      retry: raw.integer('dns_config.soa.retry'),
      expire: raw.integer('dns_config.soa.expire'),
      minTtl: raw.integer('dns_config.soa.min_ttl'),
    },
    useCache: raw.boolean('dns_config.use_cache'),
    cacheMaxAgeMs: raw.durationMs('dns_config.cache_max_age'),
  };
}

/** The recursors in order, without repetitions. */
function readRecursors(raw: RawReader, expander: AddressExpander): readonly string[] {
  const found = raw.strings('recursors').flatMap((written) => expander.words('recursors', written));
  const socket = found.find((address) => address.startsWith('unix://'));
  if (socket !== undefined) throw new InputError(`DNS Recursors cannot be unix sockets: ${socket}`, { key: 'recursors' });
  return [...new Set(found.map((address) => address.trim()))];
}

function serviceTtls(written: Readonly<Record<string, string>>): Record<string, number> {
  const out = Object.create(null) as Record<string, number>;
  for (const [name, text] of Object.entries(written)) {
    const ttlMs = parseDuration(text);
    if (ttlMs === undefined) throw new InputError(adviseDuration(text), { key: `dns_config.service_ttl.${name}` });
    out[name] = ttlMs;
  }
  return out;
}
