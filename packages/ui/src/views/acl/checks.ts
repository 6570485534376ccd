import { isIdentityName, parsePolicy, policyNameFault, roleNameFault } from '@lictor/mesh/browser/acl/internal';
import { formatDuration, MIN_TOKEN_TTL_MS, parseDuration } from '@lictor/protocol/internal';
import { faultOf } from '../../text/syntax/json.ts';
import type { Fault } from '../../text/syntax/language.ts';
import type { Link, NodeIdentity, ServiceIdentity } from './model.ts';

const DATACENTER = /^[a-z0-9_-]+$/;

/** @param others the other policies or roles, whose names the servers compare without regard to case */
export function findNameProblem(noun: 'policy' | 'role', name: string, others: readonly Link[]): string | undefined {
  if (name === '') return undefined;
  const fault = noun === 'policy' ? policyNameFault(name) : roleNameFault(name);
  if (fault !== undefined) return `${fault}.`;
  const other = others.find(({ Name }) => Name.toLowerCase() === name.toLowerCase());
  return other && `The ${noun} ${other.Name} exists already.`;
}

/** Reads the lifetime of a token, and returns it as the API and the command take it. Those know no days, so days become hours. */
export function parseLifetime(text: string): { readonly ttl: string; readonly ms: number } | { readonly problem: string } {
  const written = text.replaceAll(' ', '').replace(/^(\d+(?:\.\d+)?)d/, (_, days: string) => `${Number(days) * 24}h`);
  const ms = parseDuration(written);
  if (ms === undefined) return { problem: 'Write a time such as 30m, 12h or 90d, of at most 292 years.' };
  if (ms < MIN_TOKEN_TTL_MS) return { problem: 'A token must last for at least a minute.' };
  return {
    ttl: formatDuration(ms)
      .replace(/(?<=m)0s$/, '')
      .replace(/(?<=h)0m$/, ''),
    ms,
  };
}

/** Reads rules with the parser of the servers. */
export function checkRules(text: string): { readonly count: number; readonly warnings: readonly string[]; readonly fault?: Fault } {
  try {
    const { rules, warnings } = parsePolicy(text);
    return { count: rules.length, warnings: warnings.map((warning) => warning.replace(/^Rules:(\d+):(\d+)/, 'Line $1, column $2')) };
  } catch (error) {
    return { count: 0, warnings: [], fault: faultOf(error) };
  }
}

export function parseService(text: string): ServiceIdentity | undefined {
  const [ServiceName = '', list, ...rest] = text.split(':');
  const Datacenters = list?.split(',') ?? [];
  return isIdentityName(ServiceName) && rest.length === 0 && Datacenters.every(isDatacenter) ? { ServiceName, Datacenters } : undefined;
}

export function parseNode(text: string, defaultDatacenter: string): NodeIdentity | undefined {
  const [NodeName = '', Datacenter = defaultDatacenter, ...rest] = text.split(':');
  return isIdentityName(NodeName) && rest.length === 0 && isDatacenter(Datacenter) ? { NodeName, Datacenter } : undefined;
}

export function isDatacenter(name: string): boolean {
  return DATACENTER.test(name);
}

/** The servers merge the identities of one service, and a local token cannot name datacenters. */
export function findServicesProblem(identities: readonly ServiceIdentity[], isLocal: boolean): string | undefined {
  const limited = identities.find(({ Datacenters }) => Datacenters?.length);
  if (isLocal && limited !== undefined) return `A local token cannot limit ${limited.ServiceName} to datacenters.`;
  const [name] = [...Map.groupBy(identities, ({ ServiceName }) => ServiceName)].find(([, same]) => same.length > 1) ?? [];
  return name && `${name} is chosen twice. Name all its datacenters at once, as in ${name}:dc1,dc2.`;
}
