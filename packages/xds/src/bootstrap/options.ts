import { type HostPort, isObject } from '@lictor/base';
import type { Secret } from '@lictor/protocol';
import { decode, type Infer, list, object, string } from '@lictor/protocol/schema';
import type { ProtoMessage } from '../proto/index.ts';

export type Bootstrap = ProtoMessage<'envoy.config.bootstrap.v3.Bootstrap'>;

/** An IP address with a port, or a Unix socket. */
export type SocketTarget = HostPort | { readonly path: string };

export interface BootstrapOptions {
  readonly proxyId: string;
  /** The catalog's node of a proxy that no agent has registered. */
  readonly nodeName?: string | undefined;
  /** The service that a sidecar stands for, or the name of a gateway. */
  readonly service: string;
  readonly datacenter: string;
  readonly token?: Secret | undefined;
  readonly xdsAddress: SocketTarget;
  /** Without a `serverName`, every certificate that the CAs have signed is accepted. */
  readonly xdsTls?: { readonly caPem: string; readonly serverName?: string | undefined } | undefined;
  readonly adminAddress: HostPort;
  /** The loggers of the admin interface. They take precedence over `adminAccessLogPath`. */
  readonly adminAccessLogs?: readonly ProtoMessage<'envoy.config.accesslog.v3.AccessLog'>[] | undefined;
  readonly adminAccessLogPath?: string | undefined;
  /** Where `/ready` is served. */
  readonly readyAddress?: HostPort | undefined;
  readonly prometheus?: PrometheusOptions | undefined;
  readonly omitsDeprecatedTags?: boolean | undefined;
  /** The proxy's `config`, merged with central configuration. */
  readonly config: Readonly<Record<string, unknown>>;
  /** The variables to which the addresses of stats sinks may refer. */
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** Details of the listener at `envoy_prometheus_bind_addr`. */
export interface PrometheusOptions {
  /** `/metrics` by default. */
  readonly scrapePath?: string | undefined;
  /** A port on the admin interface's host that answers instead of Envoy, with merged metrics for example. */
  readonly backendPort?: number | undefined;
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
