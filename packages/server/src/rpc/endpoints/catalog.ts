import { isIPv4 } from 'node:net';
import { requireAccess, unobserved } from '@lictor/mesh/internal';
import { LictorError, type ManualIpsReply, type Node, type NodeService, rejected, type ServiceInstance } from '@lictor/protocol/internal';
import { findNodeById } from '../../fsm/catalog/nodes.ts';
import { virtualIpOf } from '../../fsm/catalog/virtual-ips.ts';
import { type AssignManualIpsBody, CATALOG_DEREGISTER, type DeregisterBody, VIRTUAL_IP_ASSIGN_MANUAL } from '../../fsm/commands/catalog.ts';
import { isUuid } from '../../fsm/prepared-query/guards.ts';
import { isHidden, mayReadInstance, visible } from '../../queries/acl.ts';
import { findDirectInstances, findStrictServices } from '../../queries/allowed-upstreams.ts';
import { sortByDistance } from '../../queries/distance.ts';
import { findGatewayServices } from '../../queries/gateway-links.ts';
import { findInstances, hasNodeMeta, wantsNodeMeta } from '../../queries/instances.ts';
import { withPeer } from '../../queries/peer-view.ts';
import { findMeshGateways } from '../../queries/peering-addresses.ts';
import { checkKey, checksTable, nodeKey, nodesTable, serviceKey, type ServiceRow, servicesTable } from '../../state/tables/catalog.ts';
import { foldAddress, keyPrefix } from '../../state/tables/keys.ts';
import type { StateReader } from '../../state/types.ts';
import type { ReadEndpoint, ReadEndpoints, WriteContext, WriteEndpoint, WriteEndpoints } from '../types.ts';
import { register } from './catalog-register.ts';
import { createCentralConfigMerge } from './shared/central-config.ts';
import { nodeFilter, nodeServiceFilter, serviceInstanceFilter } from './shared/filter.ts';
import { timed } from './shared/wrappers.ts';

const MAX_MANUAL_IPS = 8;

const listNodes: ReadEndpoint<'Catalog.ListNodes'> = (reader, request, context) => {
  const matches = nodeFilter(request.filter);
  const nodes = [...reader.scan(nodesTable)].filter((node) => hasNodeMeta(node, request.nodeMeta));
  const readable = visible(context, nodes, (node) => context.authorizer.allows('node', node.Node, 'read'));
  return sortByDistance(reader, request.near, readable.filter(matches), (node) => node.Node);
};

const listServices: ReadEndpoint<'Catalog.ListServices'> = (reader, request, context) => {
  const matches = serviceInstanceFilter(request.filter);
  const { authorizer } = context;
  const rows = [...reader.scan(servicesTable)];
  const readable = visible(context, rows, (row) => mayReadInstance(authorizer, row.Node, row.Service));
  const needsNodes = wantsNodeMeta(request.nodeMeta) || (request.filter ?? '') !== '';
  if (!needsNodes) return tagsByName(readable);
  const nodes = new Map<string, Node>();
  for (const node of reader.scan(nodesTable)) nodes.set(nodeKey(node.Node), node);
  const isWanted = (service: ServiceRow): boolean => {
    const node = nodes.get(nodeKey(service.Node));
    return node !== undefined && hasNodeMeta(node, request.nodeMeta) && matches({ node, service });
  };
  return tagsByName(readable.filter(isWanted));
};

const serviceNodes: ReadEndpoint<'Catalog.ServiceNodes'> = (reader, request, context) => {
  const matches = serviceInstanceFilter(request.filter);
  const found = findInstances(reader, request, context);
  const instances = request.mergeCentralConfig === true ? mergeAll(reader, found) : found;
  return sortByDistance(reader, request.near, instances.filter(matches), ({ node }) => node.Node);
};

/** Looks up the node by name, or by id when no node has that name. */
const nodeServices: ReadEndpoint<'Catalog.NodeServices'> = (reader, request, context) => {
  if (request.node === '') throw rejected('Must provide node');
  const matches = nodeServiceFilter(request.filter);
  // A name can be authorised before the lookup. An id cannot, because only the node's row has the name that the rules refer to.
  if (!isUuid(request.node) && isHidden(context, 'node', request.node)) return null;
  const node = findNode(reader, request.node);
  if (node === undefined || isHidden(context, 'node', node.Node)) return null;
  const { authorizer } = context;
  const rows = servicesOf(reader, node, request.serviceId);
  const merge = request.mergeCentralConfig === true ? createCentralConfigMerge(reader) : undefined;
  const services = Object.create(null) as Record<string, NodeService>;
  for (const row of visible(context, rows, ({ Service: name }) => authorizer.allows('service', name, 'read'))) {
    const service = merge === undefined ? row : merge(row);
    if (matches(service)) services[service.ID] = service;
  }
  return { Node: node, Services: services };
};

/**
 * Removes a service instance, a check or a node. It requires node:write, or else write permission for the service that the instance or
 * check belongs to. Removing what does not exist succeeds, but only for callers with node:write; others get an error.
 */
const deregister: WriteEndpoint<'Catalog.Deregister'> = async (request, context) => {
  if (request.Node === '') throw rejected('Must provide node');
  const isElsewhere = request.Datacenter !== '' && request.Datacenter !== context.datacenter;
  if (isElsewhere) throw new LictorError('no-path-to-datacenter', 'No path to datacenter');
  if (unobserved(context.authorizer).allows('node', request.Node, 'write'))
    requireAccess(context.authorizer, 'node', request.Node, 'write');
  else authorizeParts(context, request.Node, request.ServiceID, request.CheckID);
  const body: DeregisterBody = { node: request.Node, serviceId: request.ServiceID, checkId: request.CheckID };
  const { index } = await context.propose(CATALOG_DEREGISTER, body);
  return { index, value: undefined };
};

export const catalogReads = {
  'Catalog.ListNodes': withPeer(listNodes),
  'Catalog.ListServices': withPeer(listServices),
  'Catalog.ServiceNodes': withPeer(serviceNodes),
  'Catalog.NodeServices': withPeer(nodeServices),

  /** The services that a gateway's config entries expose, filtered by service:read. */
  'Catalog.GatewayServices': (reader, request, context) => {
    const { authorizer } = context;
    const links = findGatewayServices(reader, request.gateway);
    return visible(context, links, (link) => authorizer.allows('service', link.Service.Name, 'read'));
  },
  'Catalog.VirtualIp': (reader, { service }) => virtualIpOf(reader, service) ?? '',

  'Catalog.StrictServices': (reader, { at }, context) => {
    const { authorizer } = context;
    const instances =
      at && findDirectInstances(reader, at.address, at.port).filter(({ Node, Service }) => mayReadInstance(authorizer, Node, Service));
    const among = instances?.map(({ Proxy }) => Proxy.DestinationServiceName);
    return visible(context, findStrictServices(reader, among), ({ Name }) => authorizer.allows('service', Name, 'read'));
  },

  /** Looks for nodes first, because service instances often repeat the address of their node. */
  'Catalog.AddressOwner': (reader, request, context) => {
    const { authorizer } = context;
    const address = foldAddress(request.address);
    for (const { Node: name } of reader.find(nodesTable, 'address', address)) {
      if (authorizer.allows('node', name, 'read')) return { kind: 'node', name };
      context.noteFiltered();
    }
    for (const { Node: node, Service: name } of reader.find(servicesTable, 'address', address)) {
      if (mayReadInstance(authorizer, node, name)) return { kind: 'service', name };
      context.noteFiltered();
    }
    return null;
  },
  // A datacenter's own part of the federation states. The agent that is asked collects the parts of all datacenters.
  'FederationState.Get': (reader) => findMeshGateways(reader),
  'FederationState.MeshGateways': (reader, _request, context) =>
    visible(context, findMeshGateways(reader), ({ Node, Service }) => mayReadInstance(context.authorizer, Node.Node, Service.Service)),
} satisfies ReadEndpoints;

export const catalogWrites = {
  'Catalog.Register': timed<'Catalog.Register'>('catalog.register', register),
  'Catalog.Deregister': timed<'Catalog.Deregister'>('catalog.deregister', deregister),
  /** Assigns further virtual IPs to a service. Transparent proxies route traffic for these addresses to it. */
  'Catalog.AssignManualIps': async ({ service, addresses }, context) => {
    if (addresses.length > MAX_MANUAL_IPS) {
      throw rejected(`cannot associate more than ${MAX_MANUAL_IPS} manual virtual IPs with the same service`);
    }
    const invalid = addresses.find((address) => !isIPv4(address));
    if (invalid !== undefined) throw rejected(`${JSON.stringify(invalid)} is not a valid IPv4 address`);
    const body: AssignManualIpsBody = { service, addresses: [...new Set(addresses)].sort() };
    const { index, result } = await context.propose<ManualIpsReply>(VIRTUAL_IP_ASSIGN_MANUAL, body);
    return { index, value: result };
  },
} satisfies WriteEndpoints;

/**
 * Returns sorted service names, each with the sorted union of its instances' tags. A set is created only when instances have different
 * tags, which is rare.
 */
function tagsByName(rows: readonly ServiceRow[]): Readonly<Record<string, readonly string[]>> {
  const tags = new Map<string, readonly string[] | Set<string>>();
  for (const row of rows) {
    const known = tags.get(row.Service);
    if (known === undefined) tags.set(row.Service, row.Tags);
    else if (known instanceof Set) row.Tags.forEach((tag) => known.add(tag));
    else if (!row.Tags.every((tag) => known.includes(tag))) tags.set(row.Service, new Set([...known, ...row.Tags]));
  }
  const answer = Object.create(null) as Record<string, readonly string[]>;
  for (const name of [...tags.keys()].sort()) answer[name] = [...new Set(tags.get(name))].sort();
  return answer;
}

function mergeAll(reader: StateReader, instances: readonly ServiceInstance[]): readonly ServiceInstance[] {
  const merge = createCentralConfigMerge(reader);
  return instances.map(({ node, service }) => ({ node, service: merge(service) }));
}

function servicesOf(reader: StateReader, node: Node, id: string | undefined): ServiceRow[] {
  if (id === undefined) return [...reader.scan(servicesTable, keyPrefix(node.Node))];
  const row = reader.get(servicesTable, serviceKey(node.Node, id));
  return row === undefined ? [] : [row];
}

/** Uses the `name` index because, as in Consul, the answer for an unknown node carries the index at which a node was last removed. */
function findNode(reader: StateReader, nameOrId: string): Node | undefined {
  for (const node of reader.find(nodesTable, 'name', nodeKey(nameOrId))) return node;
  return findNodeById(reader, nameOrId);
}

function authorizeParts(context: WriteContext, node: string, serviceId: string, checkId: string): void {
  const { authorizer } = context;
  const reader = context.reader();
  if (serviceId !== '') {
    const service = reader.get(servicesTable, serviceKey(node, serviceId));
    if (service === undefined && authorizer.allows('node', node, 'write')) return;
    if (service === undefined) throw rejected(`Unknown service ID '${serviceId}'`);
    requireAccess(authorizer, 'service', service.Service, 'write');
    return;
  }
  if (checkId === '') return requireAccess(authorizer, 'node', node, 'write');
  const check = reader.get(checksTable, checkKey(node, checkId));
  if (check === undefined && authorizer.allows('node', node, 'write')) return;
  if (check === undefined) throw rejected(`Unknown check ID '${checkId}'`);
  if (check.ServiceID === '') requireAccess(authorizer, 'node', node, 'write');
  else requireAccess(authorizer, 'service', check.ServiceName, 'write');
}
