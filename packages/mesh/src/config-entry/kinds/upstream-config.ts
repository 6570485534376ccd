import type { schema } from '@lictor/protocol/internal';
import { integer, kept, nanoseconds, nullPointer, object, pointer, string } from '../../fields.ts';
import { rejected } from '../../problems.ts';
import { meshGateway } from './common.ts';

const passiveHealthCheck = object({
  Interval: nanoseconds(),
  MaxFailures: integer(),
  EnforcingConsecutive5xx: pointer(integer()),
  MaxEjectionPercent: pointer(integer()),
  BaseEjectionTime: pointer(nanoseconds()),
  // This field exists since Consul 2.x.
  Consecutive5xx: pointer(integer()),
  ConsecutiveGatewayFailure: pointer(integer()),
  EnforcingConsecutiveGatewayFailure: pointer(integer()),
});
export const upstreamLimits = object({
  MaxConnections: pointer(integer()),
  MaxPendingRequests: pointer(integer()),
  MaxConcurrentRequests: pointer(integer()),
});
export const passiveHealth = passiveHealthCheck;
/** The limits of an API gateway and of the services of its routes (Consul 2.x). The API returns all of them as soon as one is set. */
export const gatewayLimits = object({
  MaxConnections: nullPointer(integer()),
  MaxPendingRequests: nullPointer(integer()),
  MaxConcurrentRequests: nullPointer(integer()),
  PassiveHealthCheck: pointer(passiveHealthCheck),
});
export type GatewayLimits = schema.Infer<typeof gatewayLimits>;

/** One entry of service-defaults.UpstreamConfig. */
export const upstreamConfig = object({
  Name: string(),
  Peer: kept(string()),
  EnvoyListenerJSON: string(),
  EnvoyClusterJSON: string(),
  Protocol: string(),
  ConnectTimeoutMs: integer(),
  Limits: pointer(upstreamLimits),
  PassiveHealthCheck: pointer(passiveHealthCheck),
  MeshGateway: meshGateway,
  BalanceOutboundConnections: string(),
});
export type UpstreamConfig = schema.Infer<typeof upstreamConfig>;
export type PassiveHealthCheck = schema.Infer<typeof passiveHealthCheck>;
export type UpstreamLimits = schema.Infer<typeof upstreamLimits>;

export function normaliseUpstreamConfig(config: UpstreamConfig): void {
  config.Protocol = config.Protocol.toLowerCase();
  if (config.ConnectTimeoutMs < 0) config.ConnectTimeoutMs = 0;
}

/** Validates one override (`named`) or the defaults; returns all problems. */
export function findUpstreamConfigProblems(config: UpstreamConfig, named: boolean): string[] {
  if (named && config.Name === '') return ['Name is required'];
  if (named && config.Name === '*') return ['Wildcard name is not supported'];
  if (!named && config.Name !== '') return ['Name must be empty'];
  const problems = [...findPassiveHealthProblems(config.PassiveHealthCheck), ...findLimitProblems(config.Limits)];
  if (config.BalanceOutboundConnections !== '' && config.BalanceOutboundConnections !== 'exact_balance') {
    problems.push(`invalid value for balance_outbound_connections: ${config.BalanceOutboundConnections}`);
  }
  return problems;
}

/** @throws LictorError `rejected`, with `where` before the message */
export function validateGatewayLimits(limits: GatewayLimits | undefined, where: string): void {
  const [problem] = [...findPassiveHealthProblems(limits?.PassiveHealthCheck), ...findLimitProblems(limits)];
  if (problem !== undefined) throw rejected(`${where}${problem}`);
}

export function findPassiveHealthProblems(check: PassiveHealthCheck | undefined): string[] {
  if (check === undefined) return [];
  const percent = (name: string, value: number | undefined): string[] =>
    (value ?? 0) > 100 ? [`passive health check ${name} must be a percentage between 0 and 100`] : [];
  if (check.Interval < 0) return ['passive health check interval cannot be negative'];
  const first = [
    ...percent('enforcing_consecutive_5xx', check.EnforcingConsecutive5xx),
    ...percent('max_ejection_percent', check.MaxEjectionPercent),
    ...((check.BaseEjectionTime ?? 0) < 0 ? ['passive health check base_ejection_time cannot be negative'] : []),
  ];
  return first.slice(0, 1);
}

export function findLimitProblems(limits: UpstreamLimits | GatewayLimits | undefined): string[] {
  if (limits === undefined) return [];
  const problems = [
    ...((limits.MaxConnections ?? 0) < 0 ? ['max connections cannot be negative'] : []),
    ...((limits.MaxPendingRequests ?? 0) < 0 ? ['max pending requests cannot be negative'] : []),
    ...((limits.MaxConcurrentRequests ?? 0) < 0 ? ['max concurrent requests cannot be negative'] : []),
  ];
  return problems.slice(0, 1);
}
