import { isIP } from 'node:net';
import type { Lookup } from '../lookup.ts';
import { type DnsRecord, RCODE, type Resolution } from '../record.ts';
import { matchesType, toAnswers } from './address-records.ts';
import { resolveApex, resolveNameserver } from './apex.ts';
import { NO_RECORDS, NO_SUCH_NAME, read, type ResolveContext } from './context.ts';
import { resolveNode } from './node.ts';
import { resolveQuery } from './query.ts';
import { resolveService, resolveVirtual } from './service.ts';
import { toSeconds } from './ttl.ts';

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
  const record: DnsRecord = {
    type: isIP(address) === 4 ? 'A' : 'AAAA',
    name,
    address,
    ttlSeconds: toSeconds(context.config.dns.nodeTtlMs),
  };
  return { rcode: RCODE.NOERROR, answers: toAnswers([record].filter((each) => matchesType(type, each))), authorities: [] };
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
