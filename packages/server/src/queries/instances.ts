import { type HealthCheck, LictorError, type Node, type ServiceInstance, type ServiceQuery } from '@lictor/protocol';
import { type CheckGroup, checkGroupKey, checkGroupsTable, checkKey, checksTable } from '../state/tables/checks.ts';
import {
  importedCheckGroupsTable,
  importedChecksTable,
  importedNodesTable,
  importedServicesTable,
  ofPeer,
} from '../state/tables/imported.ts';
import { foldName } from '../state/tables/keys.ts';
import { nodeKey, nodesTable } from '../state/tables/nodes.ts';
import { type ServiceRow, servicesTable } from '../state/tables/services.ts';
import type { StateReader } from '../state/types.ts';
import { isHidden, mayReadInstance, type ReadContext, visible } from './acl.ts';
import { findGatewaysOf } from './gateway-links.ts';

/**
 * Finds the instances of a service that the caller may read. With `connect`, it returns the proxies and Connect-native instances of the
 * service by node and id, then the terminating gateways that expose it; with `ingress`, the ingress gateways that expose it. With `peer`, it
 * returns the instances that were imported from that peer, and only local ones without it.
 */
export function findInstances(reader: StateReader, query: ServiceQuery, context: ReadContext): readonly ServiceInstance[] {
  if (query.service === '') throw new LictorError('rejected', 'Must provide service name');
  const { authorizer } = context;
  if (isHidden(context, 'service', query.service)) return [];

  const catalog = catalogOf(reader, query.peer);
  const instances: ServiceInstance[] = [];
  for (const service of findRows(reader, catalog, query)) {
    if (!hasTags(service.Tags, query.tags)) continue;
    const node = catalog.node(service.Node);
    if (node !== undefined && hasNodeMeta(node, query.nodeMeta)) instances.push({ node, service });
  }
  return visible(context, instances, ({ node, service }) => mayReadInstance(authorizer, node.Node, service.Service));
}

/** The node from which the instances are sorted by distance. The distance to the nodes of a peer is not known. */
export function nearOf({ near, peer = '' }: ServiceQuery): string | undefined {
  return peer === '' ? near : undefined;
}

function* findRows(reader: StateReader, catalog: Catalog, { service, connect, ingress, peer = '' }: ServiceQuery): Iterable<ServiceRow> {
  if (ingress !== true) yield* catalog.services(connect === true ? 'connect' : 'service', service);
  const kind = ingress === true ? 'ingress-gateway' : 'terminating-gateway';
  // The gateways of this datacenter expose only its own services.
  if (peer !== '' || (ingress !== true && connect !== true)) return;
  for (const gateway of findGatewaysOf(reader, kind, service)) yield* catalog.services('service', gateway);
}

/** The rows of this datacenter, or those that one peer exports to it. */
interface Catalog {
  node(name: string): Node | undefined;
  services(index: 'service' | 'connect', service: string): Iterable<ServiceRow>;
  checkGroup(node: string, serviceId: string): CheckGroup | undefined;
  check(node: string, checkId: string): HealthCheck | undefined;
}

function catalogOf(reader: StateReader, peer = ''): Catalog {
  if (peer === '') {
    return {
      node: (name) => reader.get(nodesTable, nodeKey(name)),
      services: (index, service) => reader.find(servicesTable, index, foldName(service)),
      checkGroup: (node, serviceId) => reader.get(checkGroupsTable, checkGroupKey(node, serviceId)),
      check: (node, checkId) => reader.get(checksTable, checkKey(node, checkId)),
    };
  }
  return {
    node: (name) => reader.get(importedNodesTable, ofPeer(peer, nodeKey(name))),
    services: (index, service) => reader.find(importedServicesTable, index, ofPeer(peer, foldName(service))),
    checkGroup: (node, serviceId) => reader.get(importedCheckGroupsTable, ofPeer(peer, checkGroupKey(node, serviceId))),
    check: (node, checkId) => reader.get(importedChecksTable, ofPeer(peer, checkKey(node, checkId))),
  };
}

/**
 * Returns a function that finds the checks of a service instance, its node's checks included. Checks of a node are read once for all of its
 * instances. With `peer`, it finds those that were imported from that peer.
 */
export function createCheckLookup(reader: StateReader, peer?: string): (node: string, serviceId: string) => readonly HealthCheck[] {
  const catalog = catalogOf(reader, peer);
  const byNode = new Map<string, readonly HealthCheck[]>();
  return (node, serviceId) => {
    let ofNode = byNode.get(node);
    if (ofNode === undefined) {
      ofNode = readGroup(catalog, node, '');
      byNode.set(node, ofNode);
    }
    const ofService = readGroup(catalog, node, serviceId);
    if (ofService.length === 0) return ofNode;
    return ofNode.length === 0 ? ofService : [...ofNode, ...ofService];
  };
}

function readGroup(catalog: Catalog, node: string, serviceId: string): readonly HealthCheck[] {
  const group = catalog.checkGroup(node, serviceId);
  if (group === undefined || group.CheckIDs.length === 0) return NO_CHECKS;
  const checks: HealthCheck[] = [];
  for (const checkId of group.CheckIDs) {
    const check = catalog.check(node, checkId);
    if (check !== undefined) checks.push(check);
  }
  return checks;
}

const NO_CHECKS: readonly HealthCheck[] = Object.freeze([]);

/** Whether the node has all wanted metadata pairs (`?node-meta=key:value`, which can be repeated). */
export function hasNodeMeta(node: Node | undefined, wanted: Readonly<Record<string, string>> | undefined): boolean {
  if (wanted === undefined) return true;
  for (const [key, value] of Object.entries(wanted)) {
    if (node?.Meta === null || node === undefined || !Object.hasOwn(node.Meta, key) || node.Meta[key] !== value) return false;
  }
  return true;
}

export function wantsNodeMeta(wanted: Readonly<Record<string, string>> | undefined): wanted is Readonly<Record<string, string>> {
  return wanted !== undefined && Object.keys(wanted).length > 0;
}

/** Whether all wanted tags are present, ignoring case. */
export function hasTags(tags: readonly string[], wanted: readonly string[] | undefined): boolean {
  if (wanted === undefined || wanted.length === 0) return true;
  return wanted.every((tag) => {
    const folded = tag.toLowerCase();
    return tags.some((own) => own.toLowerCase() === folded);
  });
}
