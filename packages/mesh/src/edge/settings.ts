import { type EdgeCertificateSource, type EdgeTlsParameters, type EdgeUpstream, formatDuration } from '@lictor/protocol/internal';
import type { GatewayLimits } from '../config-entry/kinds/upstream-config.ts';

/** The limits that Envoy and the built-in gateway apply to clients outside the mesh. */
export const EDGE_LIMITS = {
  /** Longer than load balancers keep an idle connection (at most 600 s by default), so that the load balancer closes it first. */
  idleMs: 620_000,
  headersKB: 60,
} as const;

/**
 * Matches a `..` that normalisation leaves in a path, because an escaped slash or a `;` hides it. An application that resolves it would
 * serve a path that no rule exposes. Envoy gets this pattern too, so it has to mean the same in RE2.
 */
export const HIDDEN_DOT_SEGMENT = /(?:\/|%2f|%5c)(?:\.|%2e){2}(?:\/|%2f|%5c|;|%3b|$)/i;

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
