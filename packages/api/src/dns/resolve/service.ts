import { isIP } from 'node:net';
import { shuffled } from '@lictor/base';
import { type Addresses, nodeAddresses, serviceAddresses, servicePort } from '@lictor/mesh/internal';
import { type CheckServiceNode, LictorError, parseDuration } from '@lictor/protocol/internal';
import { type Lookup, trimDot } from '../lookup.ts';
import { type AnswerRecord, type DnsRecord, isWritableName, RCODE, type Resolution, TYPE } from '../record.ts';
import { addressRecords, hexOfAddress, resolutionOf, resolutionWith } from './address-records.ts';
import { NO_RECORDS, NO_SUCH_NAME, read, type ResolveContext, serviceTtlSeconds, toSeconds } from './context.ts';
import { metaRecords } from './node.ts';

type ServiceLookup = Extract<Lookup, { readonly kind: 'service' | 'connect' | 'ingress' | 'virtual' }>;

/** Resolves a service to its healthy instances in random order. */
export async function resolveService(context: ResolveContext, name: string, type: number, lookup: ServiceLookup): Promise<Resolution> {
  const instances = await healthyInstances(context, lookup);
  if (instances.length === 0) return (await hasNamesBelow(context, lookup)) ? NO_RECORDS : NO_SUCH_NAME;
  const ttlSeconds = serviceTtlSeconds(context.config.dns, lookup.service);
  return { ...resolveInstances(context, name, type, shuffled(instances, context.random), ttlSeconds), order: 'random' };
}

/** True for names with others below them: `_tcp.service` is above RFC 2782's names, and `2.web.service` is above that of the tag `v1.2`. */
async function hasNamesBelow(context: ResolveContext, lookup: ServiceLookup): Promise<boolean> {
  if (lookup.kind !== 'service') return false;
  if (lookup.tag === '') return lookup.service.startsWith('_');
  const instances = await healthyInstances(context, { ...lookup, tag: '' });
  return instances.some(({ Service: service }) => service.Tags?.some((tag) => tag.toLowerCase().endsWith(`.${lookup.tag}`)));
}

export async function healthyInstances(context: ResolveContext, lookup: ServiceLookup): Promise<readonly CheckServiceNode[]> {
  const query = {
    service: lookup.service,
    ...(lookup.tag === '' ? {} : { tags: [lookup.tag] }),
    ...(lookup.kind === 'connect' ? { connect: true } : {}),
    ...(lookup.kind === 'ingress' ? { ingress: true } : {}),
    ...(lookup.peer === undefined ? {} : { peer: lookup.peer }),
  };
  const instances = await read(context, 'Health.ServiceNodes', query, lookup.datacenter);
  const isExcluded = (status: string): boolean => status === 'critical' || (context.config.dns.onlyPassing && status !== 'passing');
  return instances.filter((instance) => !instance.Checks.some((check) => isExcluded(check.Status)));
}

/** The answer with these instances in their order. */
export function resolveInstances(
  context: ResolveContext,
  name: string,
  type: number,
  instances: readonly CheckServiceNode[],
  ttlSeconds: number,
): Resolution {
  const places = instances.map((instance) => addressesOf(context, instance));
  const found =
    type === TYPE.SRV
      ? { answers: instances.flatMap((instance, at) => srvAnswer(context, name, instance, places[at], ttlSeconds) ?? []) }
      : resolutionOf(name, type, places, ttlSeconds);
  return { rcode: RCODE.NOERROR, authorities: [], ...found };
}

interface InstanceAddresses extends Addresses {
  /** True when this is the address of the node's own name. */
  readonly isNode: boolean;
}

/** The address of an instance: its own, or its node's when it has none or one that leads back to the question. */
function addressesOf(context: ResolveContext, { Service: service, Node: node }: CheckServiceNode): InstanceAddresses {
  const own = serviceAddresses(context.config, service, node.Datacenter);
  if (own.main !== '' && !context.asked.has(trimDot(own.main).toLowerCase())) return { ...own, isNode: false };
  const host = nodeAddresses(context.config, node);
  const isNode = own.ipv4 === '' && own.ipv6 === '' && host.main === node.Address;
  return { main: own.ipv4 || own.ipv6 || host.main, ipv4: own.ipv4 || host.ipv4, ipv6: own.ipv6 || host.ipv6, isNode };
}

/** The SRV record of an instance (RFC 2782). Its target is the node, a name for an address, or the registered host name. */
function srvAnswer(
  context: ResolveContext,
  name: string,
  instance: CheckServiceNode,
  place: InstanceAddresses | undefined,
  ttlSeconds: number,
): AnswerRecord | undefined {
  const { Node: node, Service: service } = instance;
  const origin = service.PeerName ? `${service.PeerName}.peer` : node.Datacenter || context.config.datacenter;
  const target = place === undefined ? undefined : targetOf(context, node.Node, origin, place);
  if (target === undefined) return undefined;
  const port = servicePort(context.config, service, node.Datacenter);
  const nodeName = `${node.Node}.node.${origin}.${context.domain}`;
  return {
    record: { type: 'SRV', name, priority: 1, weight: weightOf(instance), port, target: target.name, ttlSeconds },
    additionals: addressRecords(target.name, target.addresses, ttlSeconds),
    metadata: context.config.dns.nodeMetaTxt && isWritableName(nodeName) ? metaRecords(nodeName, node, ttlSeconds) : [],
  };
}

interface Target {
  readonly name: string;
  readonly addresses: Addresses;
}

function targetOf({ domain }: ResolveContext, node: string, origin: string, place: InstanceAddresses): Target | undefined {
  const { main } = place;
  const hex = hexOfAddress(main);
  if (hex === undefined) {
    const host = trimDot(main);
    return isWritableName(host) ? { name: host, addresses: NO_ADDRESSES } : undefined;
  }
  const nodeName = `${node}.node.${origin}.${domain}`;
  if (place.isNode && isWritableName(nodeName)) return { name: nodeName, addresses: place };
  const addresses = { main, ipv4: isIP(main) === 4 ? main : '', ipv6: isIP(main) === 6 ? main : '' };
  return { name: `${hex}.addr.${origin}.${domain}`, addresses };
}

const NO_ADDRESSES: Addresses = { main: '', ipv4: '', ipv6: '' };

function weightOf({ Service: service, Checks: checks }: CheckServiceNode): number {
  return checks.some((check) => check.Status === 'warning') ? service.Weights.Warning : service.Weights.Passing;
}

/** Resolves `<svc>.virtual` to the service's virtual address, which does not depend on its instances. */
export async function resolveVirtual(context: ResolveContext, name: string, type: number, lookup: ServiceLookup): Promise<Resolution> {
  const address = await virtualIpOf(context, lookup);
  if (address === '') return NO_SUCH_NAME;
  const record: DnsRecord = { type: 'A', name, address, ttlSeconds: toSeconds(context.config.dns.nodeTtlMs) };
  return { ...resolutionWith(type, [record]), order: 'fixed' };
}

/** In `<svc>.virtual.<name>` the name is that of a datacenter, or else that of a peer. */
async function virtualIpOf(context: ResolveContext, lookup: ServiceLookup): Promise<string> {
  const { service, datacenter, peer } = lookup;
  if (peer !== undefined) return (await read(context, 'Peering.ImportedService', { peer, service }, ''))?.VirtualIP ?? '';
  try {
    return await read(context, 'Catalog.VirtualIp', { service }, datacenter);
  } catch (error) {
    if (LictorError.from(error).code !== 'no-path-to-datacenter') throw error;
    return virtualIpOf(context, { ...lookup, peer: datacenter });
  }
}

/**
 * Resolves `<name or id>.query[.<dc>]` to the instances of a prepared query, in its order and with its TTL. After a failover the servers
 * answer instances of another datacenter.
 */
export async function resolveQuery(
  context: ResolveContext,
  name: string,
  type: number,
  query: string,
  datacenter: string,
): Promise<Resolution> {
  const { config } = context;
  const agent = { node: config.nodeName, datacenter: config.datacenter, segment: '' };
  // All clients share one cached answer, so it cannot be sorted by each client's distance.
  const ip = config.dns.useCache ? '' : context.source;
  const found = await read(
    context,
    'PreparedQuery.Execute',
    { idOrName: query, limit: 0, connect: false, near: '', ip, agent },
    datacenter,
  );
  if (found.Nodes.length === 0) return NO_SUCH_NAME;
  const ttl = found.DNS.TTL;
  const ttlSeconds = ttl === '' ? serviceTtlSeconds(config.dns, found.Service) : toSeconds(parseDuration(ttl) ?? 0);
  return { ...resolveInstances(context, name, type, found.Nodes, ttlSeconds), isForSubnet: ip !== '' };
}
