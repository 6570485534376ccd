import type { Clock, Logger, Metrics, Random } from '@lictor/base';
import type { ReadOriginalDestination } from '@lictor/base/system';
import type { Counters } from '@lictor/traffic/internal';
import type { ProxyConfig } from './config/types.ts';
import type { ControlPlane, SelfRegistration } from './control-plane/control-plane.ts';
import type { AccessLog } from './observe/access-log.ts';
import type { StandardStreams } from './observe/central-access-log.ts';
import type { ThreadDeps } from './observe/telemetry.ts';
import type { ListeningSockets } from './sockets/listening-sockets.ts';
import type { PoolLimits } from './tunnel/idle-pool.ts';

/** Where the configuration comes from. */
export type ConfigSource =
  /** The agent's registration of this id, which is watched (`-sidecar-for`, `-proxy-id`). */
  | { readonly kind: 'agent'; readonly proxyId: string }
  /** Flags (`-service`, `-upstream`, `-listen`). With `-register`, `registration` stays registered at the agent while the proxy runs. */
  | { readonly kind: 'static'; readonly config: ProxyConfig; readonly registration?: SelfRegistration };

export interface ProxyOptions {
  /** Where the proxy's service, listeners and upstreams come from. */
  readonly source: ConfigSource;
  /**
   * What happens to open streams that a changed rule denies. `live` closes them within a second, and `new-connections` keeps them open, as
   * Consul does. Default: `live`.
   */
  readonly revocation?: 'live' | 'new-connections';
  /**
   * How long `stop` waits for open streams, and a removed gateway or exposed-path listener for its connections, in milliseconds. Default:
   * 30,000.
   */
  readonly drainTimeoutMs?: number;
  /**
   * `host:port` of the admin endpoint, which serves `/metrics`, `/ready` and `/status`. Default: the address in the proxy's configuration
   * (`prometheus_bind_addr`), or else no endpoint.
   */
  readonly prometheusBindAddr?: string;
  /**
   * Environment variables, usually `process.env`. The proxy reads OpenTelemetry's `OTEL_*` variables and any that a format names with
   * `%ENVIRONMENT(name)%`. Default: none.
   */
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Limits the idle tunnels that are kept for reuse. Default: 256 for each instance and 1,024 in all, for up to 60 s. */
  readonly poolLimits?: PoolLimits;
}

/** The proxy's connections to the outside: its agent, time, randomness and outputs. */
export interface ProxyDeps {
  /** The proxy's agent, usually from `createAgentControlPlane`. */
  readonly controlPlane: ControlPlane;
  /** The source of time and timers, usually `systemClock`. */
  readonly clock: Clock;
  /** The source of randomness for load balancing, jitter and trace IDs, usually `systemRandom`. */
  readonly random: Random;
  /** Receives the proxy's log. The proxy adds no name of its own at the top level, so name this logger, usually `proxy`. */
  readonly logger: Logger;
  /** Receives the connection and byte counts of Consul's built-in proxy every 5 s. The admin endpoint and OTLP do not depend on it. */
  readonly metrics: Metrics;
  /** Receives a record of each finished TCP stream and HTTP request, whatever proxy-defaults says. Default: none. */
  readonly accessLog?: AccessLog;
  /** Where the access log that proxy-defaults configures is written, unless it names a file. Default: its lines are dropped. */
  readonly standardStreams?: StandardStreams;
}

/** The dependencies of a proxy whose process shares or watches its sockets, or serves it in several threads. */
export interface HostedProxyDeps extends ProxyDeps, ThreadDeps {
  /** Default: the proxy binds its own sockets. */
  readonly sockets?: ListeningSockets | undefined;
  /** Default: counters that no other thread shares. */
  readonly counters?: Counters | undefined;
  /** Called in transparent mode only. Default: the firewall of Linux is asked. */
  readonly loadOriginalDestination?: (() => ReadOriginalDestination) | undefined;
}

export const DEFAULT_DRAIN_TIMEOUT_MS = 30_000;
