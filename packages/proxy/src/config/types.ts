import { joinHostPort } from '@lictor/base';
import type { UpstreamName } from '@lictor/protocol/internal';

/** A proxy's complete configuration, with every default filled in. Immutable. */
export interface ProxyConfig {
  /** The service that the proxy represents, and the name in its certificate. */
  readonly service: string;
  /** The listener for inbound connections. Default: none, so the proxy only makes outbound connections. */
  readonly publicListener?: PublicListenerConfig;
  /** The services that the application calls through the proxy, each with a local listener. */
  readonly upstreams: readonly UpstreamConfig[];
  /** `host:port` of the admin endpoint. `ProxyOptions.prometheusBindAddr` takes precedence. Default: no endpoint. */
  readonly prometheusBindAddr?: string;
}

/** The listener that accepts mutual TLS from the mesh, and the local application to which it forwards. */
export interface PublicListenerConfig {
  /** The address to listen on. A registration defaults to its own address, or else to `0.0.0.0`. */
  readonly host: string;
  /** The TCP port to listen on. With 0 the system chooses one, which `Proxy.publicPort` reports. */
  readonly port: number;
  /** The address of the local application. A registration defaults to `127.0.0.1`. */
  readonly applicationHost: string;
  /** The TCP port of the local application. */
  readonly applicationPort: number;
  /** The path of the local application's Unix socket, which replaces its host and port. Default: TCP is used. */
  readonly applicationSocketPath?: string;
  /** How long connecting to the local application may take, in milliseconds. A registration defaults to 1,000. */
  readonly localConnectTimeoutMs: number;
  /** How long a caller's whole TLS handshake may take, in milliseconds. A registration defaults to 10,000. */
  readonly handshakeTimeoutMs: number;
  /** The most open TCP connections, idle tunnels and unfinished handshakes included. A registration defaults to 16,384. */
  readonly maxConnections: number;
}

/** A local listener through which the application calls one destination. `parseUpstreamFlag` returns one with the defaults filled in. */
export interface UpstreamConfig {
  /** `service` or `prepared_query`. An upstream of any other type is logged and not started. */
  readonly destinationType: string;
  /** The name of the destination service, or the name or ID of the prepared query. */
  readonly service: string;
  /** The destination's namespace, normally `default`. It only appears in log lines. */
  readonly namespace: string;
  /** The destination's datacenter. Empty means the agent's own. */
  readonly datacenter: string;
  /** The local address to listen on, by default `127.0.0.1`. */
  readonly host: string;
  /** The local TCP port to listen on. A number below 1 means none, and the upstream then needs a `socketPath`. */
  readonly port: number;
  /** The path of a Unix socket to listen on instead of host and port, or empty. */
  readonly socketPath: string;
  /** The permission bits of that socket's file. Default: what the process's umask leaves. */
  readonly socketMode?: number;
  /** The cluster peer that exports the destination, which needs an agent that sends snapshots. Default: the local cluster. */
  readonly peer?: string;
  /** The name of one of the destination's ports. Named ports are not supported: such an upstream is logged and not started. */
  readonly destinationPort?: string;
  /**
   * How long all attempts to connect one stream may take together, in milliseconds, by default 10,000. A service resolver's
   * `ConnectTimeout` applies instead, unless the registration sets `connect_timeout_ms`.
   */
  readonly connectTimeoutMs: number;
  /** The most connections that the application may have open to this listener, by default 16,384. */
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

/** Returns the name by which snapshots and snapshot requests identify the upstream. */
export function nameOfUpstream({ service, datacenter, destinationType, peer }: UpstreamConfig): UpstreamName {
  return {
    Name: service,
    Datacenter: datacenter,
    IsQuery: destinationType === 'prepared_query',
    ...(peer !== undefined && { Peer: peer }),
  };
}
