import type {
  CheckServiceNode,
  HealthCheck,
  PreparedQuery,
  PreparedQueryExecuteRequest,
  PreparedQueryService,
} from '@lictor/protocol/internal';
import { foldAddress } from '../state/tables/keys.ts';
import { nodesTable } from '../state/tables/catalog.ts';
import type { StateReader } from '../state/types.ts';
import type { ReadContext } from './acl.ts';
import { sortByDistance } from './distance.ts';
import { createCheckLookup, findInstances } from './instances.ts';
import { contextOfPeer, readerOfPeer } from './peer-view.ts';

/** The instances in this datacenter, or from the query's peer, that match the query and that the caller may read. */
export function selectInstances(reader: StateReader, query: PreparedQuery, connect: boolean, context: ReadContext): CheckServiceNode[] {
  const { Service: service } = query;
  // A rendered template can have an empty service name.
  if (service.Service === '') return [];
  const { Service: name, Peer: peer } = service;
  const catalog = readerOfPeer(reader, peer);
  const found = findInstances(
    catalog,
    { service: name, peer, connect: connect || service.Connect, nodeMeta: service.NodeMeta ?? {} },
    contextOfPeer(context, peer),
  );
  const checksOf = createCheckLookup(catalog);
  const isTagged = tagFilter(service.Tags ?? []);
  const selected: CheckServiceNode[] = [];
  for (const { node, service: instance } of found) {
    if (!isTagged(instance.Tags) || !hasServiceMeta(instance.Meta, service.ServiceMeta)) continue;
    const checks = checksOf(node.Node, instance.ID);
    if (isHealthy(checks, service)) selected.push({ Node: node, Service: instance, Checks: checks });
  }
  return selected;
}

function isHealthy(checks: readonly HealthCheck[], { OnlyPassing: onlyPassing, IgnoreCheckIDs: ignored }: PreparedQueryService): boolean {
  return checks.every(
    ({ CheckID: id, Status: status }) => ignored?.includes(id) === true || status === 'passing' || (!onlyPassing && status !== 'critical'),
  );
}

/** Tags with a leading `!` must be absent, all others present. Case is ignored. */
function tagFilter(wanted: readonly string[]): (tags: readonly string[]) => boolean {
  const folded = wanted.map((tag) => tag.toLowerCase());
  const must = folded.filter((tag) => !tag.startsWith('!'));
  const mustNot = folded.filter((tag) => tag.startsWith('!')).map((tag) => tag.slice(1));
  if (folded.length === 0) return () => true;
  return (tags) => {
    const own = new Set(tags.map((tag) => tag.toLowerCase()));
    return must.every((tag) => own.has(tag)) && !mustNot.some((tag) => own.has(tag));
  };
}

function hasServiceMeta(meta: Readonly<Record<string, string>> | null, wanted: Readonly<Record<string, string>> | null): boolean {
  return Object.entries(wanted ?? {}).every(([key, value]) => meta !== null && Object.hasOwn(meta, key) && meta[key] === value);
}

/** How many of the nearest instances are searched for one on the origin node, as in Consul. */
const NEAREST = 10;

/**
 * The node from which distances are measured: the caller's `near`, else the query's. `_agent` means the requesting agent's node, `_ip` the
 * node with the client's address. Empty when there is no such node in this datacenter.
 */
export function originOf(reader: StateReader, queryNear: string, { near, ip, agent }: PreparedQueryExecuteRequest, here: string): string {
  const wanted = near === '' ? queryNear : near;
  if (wanted === '_agent') return agent.datacenter === here ? agent.node : '';
  return wanted === '_ip' ? nodeWithAddress(reader, ip) : wanted;
}

function nodeWithAddress(reader: StateReader, ip: string): string {
  if (ip === '') return '';
  for (const node of reader.find(nodesTable, 'address', foldAddress(ip))) return node.Node;
  return '';
}

/** Sorts instances by distance from `node`, with an instance on that node first. Instances without a known distance keep their order. */
export function nearestFirst(reader: StateReader, node: string, nodes: CheckServiceNode[]): CheckServiceNode[] {
  if (node === '') return nodes;
  const sorted = [...sortByDistance(reader, node, nodes, (instance) => instance.Node.Node)];
  const own = sorted.slice(0, NEAREST).findIndex((instance) => instance.Node.Node.toLowerCase() === node.toLowerCase());
  if (own > 0) swap(sorted, 0, own);
  return sorted;
}

function swap<Item>(items: Item[], left: number, right: number): void {
  [items[left], items[right]] = [items[right] as Item, items[left] as Item];
}
