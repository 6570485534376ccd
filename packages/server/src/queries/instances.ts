import { type HealthCheck, type Node, rejected, type ServiceInstance, type ServiceQuery } from '@lictor/protocol/internal';
import {
  checkGroupKey,
  checkGroupsTable,
  checkKey,
  checksTable,
  nodeKey,
  nodesTable,
  type ServiceRow,
  servicesTable,
} from '../state/tables/catalog.ts';
import { foldName } from '../state/tables/keys.ts';
import type { StateReader } from '../state/types.ts';
import { isHidden, mayReadInstance, type ReadContext, visible } from './acl.ts';
import { findGatewaysOf } from './gateway-links.ts';

/**
 * Finds the instances of a service that the caller may read. With `connect`, it returns the proxies and Connect-native instances of the
 * service by node and id, then the terminating gateways that expose it; with `ingress`, the ingress gateways that expose it. With `peer`, the
 * reader and the context have to be those of that peer (`peer-view.ts`).
 */
export function findInstances(reader: StateReader, query: ServiceQuery, context: ReadContext): readonly ServiceInstance[] {
  if (query.service === '') throw rejected('Must provide service name');
  const { authorizer } = context;
  if (isHidden(context, 'service', query.service)) return [];

  const instances: ServiceInstance[] = [];
  for (const service of findRows(reader, query)) {
    if (!hasTags(service.Tags, query.tags)) continue;
    const node = reader.get(nodesTable, nodeKey(service.Node));
    if (node !== undefined && hasNodeMeta(node, query.nodeMeta)) instances.push({ node, service });
  }
  return visible(context, instances, ({ node, service }) => mayReadInstance(authorizer, node.Node, service.Service));
}

function* findRows(reader: StateReader, { service, connect, ingress, peer = '' }: ServiceQuery): Iterable<ServiceRow> {
  if (ingress !== true) yield* reader.find(servicesTable, connect === true ? 'connect' : 'service', foldName(service));
  const kind = ingress === true ? 'ingress-gateway' : 'terminating-gateway';
  // The gateways of this datacenter expose only its own services.
  if (peer !== '' || (ingress !== true && connect !== true)) return;
  for (const gateway of findGatewaysOf(reader, kind, service)) yield* reader.find(servicesTable, 'service', foldName(gateway));
}

/**
 * Returns a function that finds the checks of a service instance, its node's checks included. Checks of a node are read once for all of its
 * instances.
 */
export function createCheckLookup(reader: StateReader): (node: string, serviceId: string) => readonly HealthCheck[] {
  const byNode = new Map<string, readonly HealthCheck[]>();
  return (node, serviceId) => {
    let ofNode = byNode.get(node);
    if (ofNode === undefined) {
      ofNode = readGroup(reader, node, '');
      byNode.set(node, ofNode);
    }
    const ofService = readGroup(reader, node, serviceId);
    if (ofService.length === 0) return ofNode;
    return ofNode.length === 0 ? ofService : [...ofNode, ...ofService];
  };
}

function readGroup(reader: StateReader, node: string, serviceId: string): readonly HealthCheck[] {
  const group = reader.get(checkGroupsTable, checkGroupKey(node, serviceId));
  if (group === undefined || group.CheckIDs.length === 0) return NO_CHECKS;
  const checks: HealthCheck[] = [];
  for (const checkId of group.CheckIDs) {
    const check = reader.get(checksTable, checkKey(node, checkId));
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
function hasTags(tags: readonly string[], wanted: readonly string[] | undefined): boolean {
  if (wanted === undefined || wanted.length === 0) return true;
  return wanted.every((tag) => {
    const folded = tag.toLowerCase();
    return tags.some((own) => own.toLowerCase() === folded);
  });
}
