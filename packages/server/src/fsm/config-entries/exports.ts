import { isObject } from '@lictor/base';
import { type ConfigEntry, WILDCARD } from '@lictor/protocol';
import { objectsOf } from '../../state/tables/config-entries.ts';
import type { EntryLookup } from './chain.ts';
import type { NameKey } from './name-rule.ts';

/** The services that an `exported-services` entry exports to peers; the wildcard stands for all services. */
export function peerExportsOf(entry: ConfigEntry | undefined): ReadonlySet<string> {
  const shared = objectsOf(entry?.Services).filter((service) => objectsOf(service.Consumers).some(({ Peer: peer }) => isText(peer)));
  return new Set(shared.map((service) => String(service.Name)));
}

export function isExported(exports: ReadonlySet<string>, service: string, keyOf: NameKey): boolean {
  const key = keyOf(service);
  return exports.has(WILDCARD) || [...exports].some((name) => keyOf(name) === key);
}

/**
 * Returns why a service cannot be exported to peers, with Consul's message. Peers reach only this datacenter, so its resolver must not lead
 * to another one.
 */
export function findExportProblem(lookUp: EntryLookup, service: string): string | undefined {
  const resolver = lookUp('service-resolver', service);
  const contains = `peer exported service ${JSON.stringify(service)} contains`;
  if (isObject(resolver?.Redirect)) {
    if (isText(resolver.Redirect.Datacenter)) return `${contains} cross-datacenter resolver redirect`;
    if (isText(resolver.Redirect.Peer)) return `${contains} cross-peer resolver redirect`;
  }
  const failovers = isObject(resolver?.Failover) ? Object.values(resolver.Failover).filter(isObject) : [];
  const leaves = failovers.some(({ Datacenters: datacenters, Targets: targets }) => {
    const hasDatacenters = Array.isArray(datacenters) && datacenters.length > 0;
    return hasDatacenters || objectsOf(targets).some(({ Datacenter: datacenter }) => isText(datacenter));
  });
  return leaves ? `${contains} cross-datacenter failover` : undefined;
}

function isText(value: unknown): boolean {
  return typeof value === 'string' && value !== '';
}
