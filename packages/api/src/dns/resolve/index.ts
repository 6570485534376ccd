import { isIP } from 'node:net';
import type { Lookup } from '../lookup.ts';
import type { DnsRecord, Resolution } from '../record.ts';
import { resolutionWith } from './address-records.ts';
import { resolveApex, resolveNameserver } from './apex.ts';
import { NO_RECORDS, NO_SUCH_NAME, read, type ResolveContext, toSeconds } from './context.ts';
import { resolveNode } from './node.ts';
import { resolveQuery, resolveService, resolveVirtual } from './service.ts';

/** Resolves a name in the agent's domain. Answers repeat `name` in the spelling of the question. */
export function resolve(context: ResolveContext, name: string, type: number, lookup: Lookup): Promise<Resolution> {
  switch (lookup.kind) {
    case 'apex':
      return resolveApex(context, name, type);
    case 'nameserver':
      return resolveNameserver(context, name, type);
    case 'service':
    case 'connect':
    case 'ingress':
      return resolveService(context, name, type, lookup);
    case 'virtual':
      return resolveVirtual(context, name, type, lookup);
    case 'query':
      return resolveQuery(context, name, type, lookup.query, lookup.datacenter);
    case 'node':
      return resolveNode(context, name, type, lookup);
    case 'address':
      return Promise.resolve(resolveAddress(context, name, type, lookup.address));
    case 'parent':
      return resolveParent(context, lookup.datacenter);
    case 'unknown':
      return Promise.resolve(NO_SUCH_NAME);
  }
}

function resolveAddress(context: ResolveContext, name: string, type: number, address: string): Resolution {
  const ttlSeconds = toSeconds(context.config.dns.nodeTtlMs);
  return resolutionWith(type, [{ type: isIP(address) === 4 ? 'A' : 'AAAA', name, address, ttlSeconds }]);
}

/**
 * Resolves `service`, `node.<dc>` and `<dc>`. Resolvers that minimise names (RFC 9156) ask for these first, and take NXDOMAIN to cover
 * every name below. They exist as long as their datacenter does.
 */
export async function resolveParent(context: ResolveContext, datacenter: string): Promise<Resolution> {
  if (datacenter === '' || datacenter === context.config.datacenter.toLowerCase()) return NO_RECORDS;
  const datacenters = await read(context, 'Catalog.ListDatacenters', {}, '');
  return datacenters.some((each) => each.toLowerCase() === datacenter) ? NO_RECORDS : NO_SUCH_NAME;
}

/** Resolves the name of the node or service at an address. Undefined when the catalog has none: the question then goes to the recursors. */
export async function resolveReverse(
  context: ResolveContext,
  name: string,
  type: number,
  address: string,
): Promise<Resolution | undefined> {
  const owner = await read(context, 'Catalog.AddressOwner', { address }, '');
  if (owner === null) return undefined;
  const target = `${owner.name}.${owner.kind}.${context.config.datacenter}.${context.domain}`;
  const record: DnsRecord = { type: 'PTR', name, target, ttlSeconds: 0 };
  return resolutionWith(type, [record]);
}
