import type { Clock, Logger, Metrics, Random } from '@lictor/protocol';
import type { ProxyConfig } from './config/types.ts';
import type { ControlPlane, SelfRegistration } from './control-plane/control-plane.ts';
import type { AccessLog } from './observe/access-log.ts';
import type { StandardStreams } from './observe/central-access-log.ts';
import type { PoolLimits } from './tunnel/idle-pool.ts';

/** Where the configuration comes from. */
export type ConfigSource =
  /** The agent's registration of this id, which is watched (`-sidecar-for`, `-proxy-id`). */
  | { readonly kind: 'agent'; readonly proxyId: string }
  /** Flags (`-service`, `-upstream`, `-listen`). With `-register`, `registration` stays registered at the agent while the proxy runs. */
  | { readonly kind: 'static'; readonly config: ProxyConfig; readonly registration?: SelfRegistration };

export interface ProxyOptions {
  readonly source: ConfigSource;
  /** `live`, the default, closes within a second the streams that a changed rule denies. `new-connections` keeps them open, as Consul does. */
  readonly revocation?: 'live' | 'new-connections';
  /** How long `stop` waits for open streams; 30 s by default. */
  readonly drainTimeoutMs?: number;
  /** `host:port` of the admin endpoint with `/metrics`, `/ready` and `/status`. Without it there is no endpoint. */
  readonly prometheusBindAddr?: string;
  /** The process's variables, of which those of OpenTelemetry (`OTEL_*`) and those that `%ENVIRONMENT(name)%` names are read. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
  readonly poolLimits?: PoolLimits;
}

export interface ProxyDeps {
  readonly controlPlane: ControlPlane;
  readonly clock: Clock;
  readonly random: Random;
  /** The caller names this logger, usually `proxy`. */
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly accessLog?: AccessLog;
  /** Where the access log of proxy-defaults goes unless it names a file. */
  readonly standardStreams?: StandardStreams;
}

/** @deprecated Use `ProxyDeps`. */
export type ProxyPorts = ProxyDeps;

export const DEFAULT_DRAIN_TIMEOUT_MS = 30_000;
