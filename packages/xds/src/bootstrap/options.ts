import { type HostPort, isObject } from '@lictor/base';
import { decode, type Infer, list, object, type Secret, string } from '@lictor/protocol/internal';
import type { ProtoMessage } from '../proto/index.ts';

export type Bootstrap = ProtoMessage<'envoy.config.bootstrap.v3.Bootstrap'>;

/** An IP address with a port, or a Unix socket. */
export type SocketTarget = HostPort | { readonly path: string };

export interface BootstrapOptions {
  /** The service ID under which the proxy or gateway is registered. */
  readonly proxyId: string;
  /**
   * The node in the catalog on which an agentless proxy is registered. Default: the proxy is registered with the agent that it connects to.
   */
  readonly nodeName?: string | undefined;
  /** The service that a sidecar stands for, or the name of a gateway. */
  readonly service: string;
  /** The proxy's datacenter, for the tags of its statistics. */
  readonly datacenter: string;
  /** The ACL token that Envoy sends with its xDS stream. Default: none, so the agent's default token applies. */
  readonly token?: Secret | undefined;
  /** The gRPC address from which Envoy gets its configuration. */
  readonly xdsAddress: SocketTarget;
  /** TLS to `xdsAddress`. Without a `serverName`, every certificate that the CAs have signed is accepted. Default: plain text. */
  readonly xdsTls?: { readonly caPem: string; readonly serverName?: string | undefined } | undefined;
  /** The IP address and port of Envoy's admin interface. */
  readonly adminAddress: HostPort;
  /** The loggers of the admin interface. They take precedence over `adminAccessLogPath`. Default: none. */
  readonly adminAccessLogs?: readonly ProtoMessage<'envoy.config.accesslog.v3.AccessLog'>[] | undefined;
  /** The file for the admin interface's access log. Default: no log. */
  readonly adminAccessLogPath?: string | undefined;
  /** The address of a listener that serves only `/ready`. Default: no such listener. */
  readonly readyAddress?: HostPort | undefined;
  /** Details of the listener for Prometheus. Default: `/metrics` from Envoy itself, without TLS. */
  readonly prometheus?: PrometheusOptions | undefined;
  /** Leaves out the tags of statistics that Consul has deprecated, such as `consul.service`. Default: false. */
  readonly omitsDeprecatedTags?: boolean | undefined;
  /** The proxy's `config`, merged with central configuration. */
  readonly config: Readonly<Record<string, unknown>>;
  /** The environment variables to which the addresses of stats sinks may refer. */
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** Details of the listener at `envoy_prometheus_bind_addr`. */
export interface PrometheusOptions {
  /** The path at which the metrics are served. Default: `/metrics`. */
  readonly scrapePath?: string | undefined;
  /** A port on the admin interface's host that answers instead of Envoy, with merged metrics for example. Default: Envoy answers. */
  readonly backendPort?: number | undefined;
  /** The certificate and key files of the listener, and the CAs for clients' certificates as PEM. Default: plain HTTP. */
  readonly tls?: { readonly certFile: string; readonly keyFile: string; readonly caPem: string } | undefined;
}

const bootstrapSettings = object({
  envoy_statsd_url: string(),
  envoy_dogstatsd_url: string(),
  envoy_stats_tags: list(string()),
  envoy_stats_flush_interval: string(),
  envoy_prometheus_bind_addr: string(),
  envoy_stats_bind_addr: string(),
  envoy_telemetry_collector_bind_socket_dir: string(),
  envoy_extra_static_clusters_json: string(),
  envoy_extra_static_listeners_json: string(),
  envoy_extra_stats_sinks_json: string(),
  envoy_stats_config_json: string(),
  envoy_tracing_json: string(),
  envoy_bootstrap_json_tpl: string(),
});

/** The keys of a proxy's `config` that the bootstrap depends on. */
export type BootstrapSettings = Infer<typeof bootstrapSettings>;

export function decodeBootstrapSettings(config: BootstrapOptions['config']): BootstrapSettings {
  return decode(bootstrapSettings, config, { weak: true });
}

/**
 * Parses an escape hatch, which holds JSON objects with commas between them. Their fields are left for Envoy to check, because it may be
 * newer than the descriptors of this package.
 */
export function parseFragments<T extends object>(settings: BootstrapSettings, key: keyof BootstrapSettings & `${string}_json`): T[] {
  let values: unknown[];
  try {
    values = JSON.parse(`[${settings[key]}]`) as unknown[];
  } catch (cause) {
    throw new Error(`${key} is not valid JSON`, { cause });
  }
  if (values.some((value) => !isObject(value))) {
    throw new Error(`${key} must hold JSON objects, without square brackets around them`);
  }
  return values as T[];
}
