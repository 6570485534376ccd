import type { ChainTarget, MeshEndpoint, MeshLocality, UpstreamSnapshot } from '@lictor/protocol/internal';
import { OpaqueConfig, type Warn } from './opaque-config.ts';

/** An upstream's `passive_health_check`. */
export interface OutlierPolicy {
  readonly maxFailures: number;
  /** The probability in percent that an endpoint is ejected after `maxFailures` failures in a row. */
  readonly enforcingPercent: number;
  /** The same two settings for the statuses 502, 503 and 504 alone. */
  readonly maxGatewayFailures: number;
  readonly enforcingGatewayPercent: number;
  readonly maxEjectionPercent: number;
  readonly baseEjectionMs: number;
  /** For each such interval without an ejection, one of an endpoint's earlier ejections is forgotten. */
  readonly intervalMs: number;
}

export interface CallLimits {
  readonly maxConnections: number;
  readonly maxPendingRequests: number;
  readonly maxConcurrentRequests: number;
}

export interface Faults {
  readonly abortPercent: number;
  readonly abortStatus: number;
  readonly delayPercent: number;
  readonly delayMs: number;
}

export interface UpstreamSettings {
  readonly limits: CallLimits;
  readonly outliers: OutlierPolicy;
  readonly faults: Faults;
  readonly mirrorPercent: number;
  /** A route without a timeout of its own has none. */
  readonly disablesDefaultTimeouts?: boolean;
}

/** The default limit equals the number of connections that a listener accepts. WebSockets soon use up Envoy's default of 1,024. */
export const DEFAULT_UPSTREAM_LIMIT = 16_384;

type Read = (config: OpaqueConfig, key: string) => number | undefined;
const COUNT: Read = (config, key) => config.count(key);
const PERCENT: Read = (config, key) => config.percent(key);
const STATUS: Read = (config, key) =>
  config.number(key, 'a status from 400 to 599', (value) => Number.isInteger(value) && value >= 400 && value <= 599);

/** Reads an upstream's settings, with Envoy's defaults. For fields that are read with `||`, zero means "unset". */
export function readUpstreamSettings({ Config, Chain }: UpstreamSnapshot, warn: Warn): UpstreamSettings {
  const local = new OpaqueConfig(Config, warn);
  const central = new OpaqueConfig(Chain.ServiceMeta, warn);
  const limits = local.block('limits');
  const health = local.block('passive_health_check');
  const either = (key: string, read: Read) => read(local, key) ?? read(central, `lictor-${key.replaceAll('_', '-')}`);
  return {
    limits: {
      maxConnections: limits.count('max_connections') || DEFAULT_UPSTREAM_LIMIT,
      maxPendingRequests: limits.count('max_pending_requests') || DEFAULT_UPSTREAM_LIMIT,
      maxConcurrentRequests: limits.count('max_concurrent_requests') || DEFAULT_UPSTREAM_LIMIT,
    },
    outliers: {
      maxFailures: health.count('consecutive_5xx') || health.count('max_failures') || 5,
      enforcingPercent: health.percent('enforcing_consecutive_5xx') ?? 100,
      maxGatewayFailures: health.count('consecutive_gateway_failure') || 5,
      enforcingGatewayPercent: health.percent('enforcing_consecutive_gateway_failure') ?? 0,
      maxEjectionPercent: health.percent('max_ejection_percent') ?? 10,
      baseEjectionMs: health.durationMs('base_ejection_time') || 30_000,
      intervalMs: health.durationMs('interval') || 10_000,
    },
    faults: {
      abortPercent: either('fault_abort_percent', PERCENT) ?? 0,
      abortStatus: either('fault_abort_status', STATUS) ?? 503,
      delayPercent: either('fault_delay_percent', PERCENT) ?? 100,
      delayMs: either('fault_delay_ms', COUNT) ?? 0,
    },
    mirrorPercent: either('mirror_percent', PERCENT) ?? 100,
    disablesDefaultTimeouts: local.flag('disable_default_timeouts'),
  };
}

/**
 * Groups a target's endpoints by preference: the same zone, the same region, and the rest. Without locality routing they form one group.
 */
export function localityTiers<Endpoint extends MeshEndpoint = MeshEndpoint>(
  target: ChainTarget,
  endpoints: readonly Endpoint[],
  own: MeshLocality | null,
): readonly (readonly Endpoint[])[] {
  if (own === null || target.PrioritizeByLocality?.Mode !== 'failover') return [endpoints];
  return [0, 1, 2].map((tier) => endpoints.filter(({ Locality }) => distance(own, Locality) === tier));
}

function distance(own: MeshLocality, other: MeshLocality | undefined): number {
  if (other?.Region !== own.Region) return 2;
  return own.Zone !== '' && other.Zone === own.Zone ? 0 : 1;
}
