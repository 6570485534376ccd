import { type EdgeCertificateSource, type EdgeTlsParameters, type EdgeUpstream, formatDuration } from '@lictor/protocol/internal';
import type { GatewayLimits } from '../config-entry/kinds/upstream-config.ts';

/** Settings from the most specific place to the most general one: service, listener, gateway. */
type Levels<T> = readonly (T | undefined)[];

export interface SdsReference {
  readonly ClusterName: string;
  readonly CertResource: string;
}

export function tlsParametersOf(levels: Levels<EdgeTlsParameters>): EdgeTlsParameters {
  return {
    TLSMinVersion: firstSet(levels, 'TLSMinVersion') ?? '',
    TLSMaxVersion: firstSet(levels, 'TLSMaxVersion') ?? '',
    CipherSuites: levels.find((level) => level?.CipherSuites.length)?.CipherSuites ?? [],
  };
}

export function sdsSourceOf(levels: Levels<SdsReference>): EdgeCertificateSource | undefined {
  const CertResource = firstSet(levels, 'CertResource');
  return CertResource === undefined ? undefined : { Kind: 'sds', ClusterName: firstSet(levels, 'ClusterName') ?? '', CertResource };
}

/**
 * Returns a gateway's upstreams. All listeners share the connections to a service, so each limit comes from the first place that sets it.
 */
export function upstreamsOf(
  uses: readonly { readonly Name: string; readonly Limits?: GatewayLimits | undefined }[],
  defaults: GatewayLimits | undefined,
): readonly EdgeUpstream[] {
  return [...Map.groupBy(uses, ({ Name }) => Name)].map(([Service, own]) => ({
    Service,
    Config: upstreamConfigOf([...own.map(({ Limits }) => Limits), defaults]),
  }));
}

function upstreamConfigOf(levels: Levels<GatewayLimits>): EdgeUpstream['Config'] {
  const checks = levels.map((level) => level?.PassiveHealthCheck);
  const duration = (ms: number | undefined) => ms && formatDuration(ms);
  const limits = {
    max_connections: firstSet(levels, 'MaxConnections'),
    max_pending_requests: firstSet(levels, 'MaxPendingRequests'),
    max_concurrent_requests: firstSet(levels, 'MaxConcurrentRequests'),
  };
  const health = {
    // In the other fields of a passive health check, zero is a valid setting and does not mean "unset".
    ...Object.fromEntries(checks.toReversed().flatMap((check) => Object.entries(definedOf(check ?? {}) ?? {}))),
    Interval: duration(firstSet(checks, 'Interval')),
    BaseEjectionTime: duration(firstSet(checks, 'BaseEjectionTime')),
    MaxFailures: firstSet(checks, 'MaxFailures'),
  };
  return definedOf({ limits: definedOf(limits), passive_health_check: definedOf(health) }) ?? {};
}

function firstSet<T, Key extends keyof T>(levels: Levels<T>, key: Key): T[Key] | undefined {
  return levels.map((level) => level?.[key]).find(Boolean);
}

function definedOf(fields: object): Record<string, unknown> | undefined {
  const defined = Object.entries(fields).filter(([, value]) => value !== undefined);
  return defined.length === 0 ? undefined : Object.fromEntries(defined);
}
