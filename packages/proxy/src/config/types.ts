import { joinHostPort } from '@lictor/base';
import type { UpstreamName } from '@lictor/protocol/internal';

/** A proxy's complete configuration, with every default filled in. Immutable. */
export interface ProxyConfig {
  /** The service that the proxy represents, and the name in its certificate. */
  readonly service: string;
  readonly publicListener?: PublicListenerConfig;
  readonly upstreams: readonly UpstreamConfig[];
  /** `host:port` of the Prometheus endpoint. Without it, the address that the process was started with is used, if any. */
  readonly prometheusBindAddr?: string;
}

export interface PublicListenerConfig {
  readonly host: string;
  readonly port: number;
  readonly applicationHost: string;
  readonly applicationPort: number;
  /** Path of the local service's Unix socket, which replaces host and port. */
  readonly applicationSocketPath?: string;
  readonly localConnectTimeoutMs: number;
  readonly handshakeTimeoutMs: number;
  readonly maxConnections: number;
}

export interface UpstreamConfig {
  readonly destinationType: string;
  readonly service: string;
  readonly namespace: string;
  /** Empty means the agent's own datacenter. */
  readonly datacenter: string;
  readonly host: string;
  /** A number below 1 means that the registration has no `local_bind_port`. */
  readonly port: number;
  /** The path of a Unix socket to listen on instead of host and port, or empty. */
  readonly socketPath: string;
  /** The permission bits of that socket's file. Default: what the process's umask leaves. */
  readonly socketMode?: number;
  /** The destination's cluster peer. This proxy does not support it yet and does not start such an upstream. */
  readonly peer?: string;
  /** The name of one of the destination's ports, which this proxy does not support yet either. */
  readonly destinationPort?: string;
  readonly connectTimeoutMs: number;
  readonly maxConnections: number;
}

/** Consul's defaults for its built-in proxy. `maxConnections` is Lictor's own limit. */
export const DEFAULTS = {
  bindHost: '0.0.0.0',
  upstreamHost: '127.0.0.1',
  applicationHost: '127.0.0.1',
  localConnectTimeoutMs: 1000,
  handshakeTimeoutMs: 10_000,
  connectTimeoutMs: 10_000,
  maxConnections: 16_384,
} as const;

/** Formats an upstream for log lines as Consul 1.8 does: `127.0.0.1:9191->service:default/socat`. */
export function describeUpstream(upstream: UpstreamConfig): string {
  const bind = upstream.socketPath === '' ? joinHostPort(upstream.host, upstream.port) : upstream.socketPath;
  return `${bind}->${upstream.destinationType}:${upstream.namespace}/${upstream.service}`;
}

/** The upstream as snapshots name it. */
export function nameOfUpstream({ service, datacenter, destinationType, peer }: UpstreamConfig): UpstreamName {
  return {
    Name: service,
    Datacenter: datacenter,
    IsQuery: destinationType === 'prepared_query',
    ...(peer !== undefined && { Peer: peer }),
  };
}
