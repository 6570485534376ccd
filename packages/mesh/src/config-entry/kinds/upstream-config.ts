import { rejected, type schema } from '@lictor/protocol/internal';
import { integer, kept, nanoseconds, nullPointer, object, pointer, string, unselectable } from '../../fields.ts';
import { type FieldProblem, joinProblems } from '../../problems.ts';
import { meshGateway } from './common.ts';

export const passiveHealthCheck = object({
  Interval: nanoseconds(),
  MaxFailures: integer(),
  EnforcingConsecutive5xx: pointer(integer()),
  MaxEjectionPercent: pointer(integer()),
  BaseEjectionTime: pointer(nanoseconds()),
  // This field exists since Consul 2.x.
  Consecutive5xx: unselectable(pointer(integer())),
  ConsecutiveGatewayFailure: unselectable(pointer(integer())),
  EnforcingConsecutiveGatewayFailure: unselectable(pointer(integer())),
});
const upstreamLimits = object({
  MaxConnections: pointer(integer()),
  MaxPendingRequests: pointer(integer()),
  MaxConcurrentRequests: pointer(integer()),
});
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

export function normaliseUpstreamConfig(config: UpstreamConfig): void {
  config.Protocol = config.Protocol.toLowerCase();
  if (config.ConnectTimeoutMs < 0) config.ConnectTimeoutMs = 0;
}

/** The key of an upstream. For services of a peer, the peer's name stands before the service's. */
export function upstreamKey(name: string, peer: string): string {
  return peer === '' ? name : `${peer}/${name}`;
}

/** Validates one override or the defaults. Consul returns an error about the name on its own, and errors about values as a nested list. */
export function findUpstreamConfigProblems(config: UpstreamConfig, field: 'Overrides' | 'Defaults'): FieldProblem[] {
  const { Name, Peer, PassiveHealthCheck, Limits, BalanceOutboundConnections: balance } = config;
  const path = ['UpstreamConfig', field];
  const prefix = field === 'Defaults' ? 'error in upstream defaults' : `error in upstream override for ${upstreamKey(Name, Peer)}`;
  if (field === 'Defaults' && Name !== '') return [{ path, message: `${prefix}: Name must be empty` }];
  if (field === 'Overrides' && Name === '') return [{ path, message: `${prefix}: Name is required` }];
  if (Name === '*') return [{ path, message: `${prefix}: Wildcard name is not supported` }];
  const found = [findPassiveHealthProblem(PassiveHealthCheck), findLimitProblem(Limits)].filter((problem) => problem !== undefined);
  if (balance !== '' && balance !== 'exact_balance') found.push(`invalid value for balance_outbound_connections: ${balance}`);
  return found.length === 0 ? [] : [{ path, message: `${prefix}: ${joinProblems(found)}`, detail: `${prefix}: ${found.join('; ')}` }];
}

/** @throws LictorError `rejected`, with `where` before the message */
export function validateGatewayLimits(limits: GatewayLimits | undefined, where: string): void {
  const problem = findPassiveHealthProblem(limits?.PassiveHealthCheck) ?? findLimitProblem(limits);
  if (problem !== undefined) throw rejected(`${where}${problem}`);
}

function findPassiveHealthProblem(check: UpstreamConfig['PassiveHealthCheck']): string | undefined {
  const { Interval = 0, EnforcingConsecutive5xx = 0, MaxEjectionPercent = 0, BaseEjectionTime = 0 } = check ?? {};
  if (Interval < 0) return 'passive health check interval cannot be negative';
  if (EnforcingConsecutive5xx > 100) return 'passive health check enforcing_consecutive_5xx must be a percentage between 0 and 100';
  if (MaxEjectionPercent > 100) return 'passive health check max_ejection_percent must be a percentage between 0 and 100';
  return BaseEjectionTime < 0 ? 'passive health check base_ejection_time cannot be negative' : undefined;
}

function findLimitProblem(limits: UpstreamConfig['Limits']): string | undefined {
  const { MaxConnections = 0, MaxPendingRequests = 0, MaxConcurrentRequests = 0 } = limits ?? {};
  if (MaxConnections < 0) return 'max connections cannot be negative';
  if (MaxPendingRequests < 0) return 'max pending requests cannot be negative';
  return MaxConcurrentRequests < 0 ? 'max concurrent requests cannot be negative' : undefined;
}
