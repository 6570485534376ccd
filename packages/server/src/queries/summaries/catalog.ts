import { flatMapInSteps, type Steps } from '@lictor/base';
import {
  type CatalogOverview,
  type CheckServiceNode,
  foldName,
  healthCheck,
  type HealthCheck,
  type HealthCounts,
  type JsonText,
  type ListedService,
  type Node,
  type NodeInfo,
  nodeService,
  type RpcRequest,
  schema,
} from '@lictor/protocol/internal';
import { checkGroupKey, checksTable, nodesTable, servicesTable } from '../../state/tables/catalog.ts';
import { keyPrefix } from '../../state/tables/keys.ts';
import type { StateReader } from '../../state/types.ts';
import { isHidden, mayReadCheck, type ReadContext, visible } from '../acl.ts';
import { findServicesBehind } from './gateways.ts';
import { countFailing, summarize, tallyServices } from './tally.ts';

const serviceJson = schema.encoder(nodeService, 'catalog');
const checkJson = schema.encoder(healthCheck, 'catalog');

type Status = HealthCheck['Status'];

/** The nodes that the caller may read, by name. With a peer, the reader and the context have to be those of that peer. */
export function listNodes(
  reader: StateReader,
  peer: string,
  context: ReadContext,
  matches: (node: NodeInfo) => boolean,
): Steps<JsonText<NodeInfo>[]> {
  return flatMapInSteps(reader.scan(nodesTable), (node) =>
    isHidden(context, 'node', node.Node) ? [] : [describeNode(reader, node, peer, context)].filter(matches).map(encodeNodeInfo),
  );
}

export function describeNode(reader: StateReader, node: Node, peer: string, context: ReadContext): NodeInfo {
  const { authorizer } = context;
  const prefix = keyPrefix(node.Node);
  return {
    ID: node.ID,
    Node: node.Node,
    Address: node.Address,
    TaggedAddresses: node.TaggedAddresses,
    Meta: node.Meta,
    Services: visible(context, [...reader.scan(servicesTable, prefix)], ({ Service }) => authorizer.allows('service', Service, 'read')),
    Checks: visible(context, [...reader.scan(checksTable, prefix)], (check) => mayReadCheck(authorizer, check)),
    ...(peer !== '' && { PeerName: peer }),
  };
}

/** Services and checks have the form of the catalog's endpoints, except that missing tags are `null`. */
export function encodeNodeInfo(node: NodeInfo): JsonText<NodeInfo> {
  const Services = node.Services.map((service) =>
    Object.assign(serviceJson(service) as object, service.Tags.length === 0 && { Tags: null }),
  );
  const Checks = node.Checks.map((check) => {
    const json = checkJson(check) as { ServiceTags: unknown; Definition: { H2PingUseTLS: unknown } };
    if (check.ServiceTags.length === 0) json.ServiceTags = null;
    // `H2PingUseTLS` defaults to true in checks of every type, so it is shown only for H2PING checks.
    if (!check.Definition.H2PING) json.Definition.H2PingUseTLS = undefined;
    return json;
  });
  return JSON.stringify({ ...node, Services, Checks });
}

/** Counts nodes, instances and checks by their health. An instance is judged by its own checks, without those of its node, as in Consul. */
export function* countHealth(reader: StateReader): Steps<CatalogOverview> {
  const worst = new Map<string, Status>();
  for (const { Node, ServiceID, Status } of reader.scan(checksTable)) {
    const owner = checkGroupKey(Node, ServiceID);
    if (Status === 'critical' || (Status === 'warning' && !worst.has(owner))) worst.set(owner, Status);
    yield;
  }
  const statusOf = (node: string, serviceId: string): Status => worst.get(checkGroupKey(node, serviceId)) ?? 'passing';
  return {
    Nodes: yield* countByName(reader.scan(nodesTable), ({ Node }) => ['', statusOf(Node, '')]),
    Services: yield* countByName(reader.scan(servicesTable), ({ Node, ID, Service }) => [Service, statusOf(Node, ID)]),
    Checks: yield* countByName(reader.scan(checksTable), ({ Name, Status }) => [Name, Status]),
  };
}

function* countByName<Row>(rows: Iterable<Row>, classify: (row: Row) => [name: string, status: Status]): Steps<HealthCounts[] | null> {
  const byName = new Map<string, { -readonly [Key in keyof HealthCounts]: HealthCounts[Key] }>();
  for (const row of rows) {
    const [Name, status] = classify(row);
    const counts = byName.get(Name) ?? { Total: 0, Passing: 0, Warning: 0, Critical: 0, ...(Name !== '' && { Name }) };
    byName.set(Name, counts);
    counts.Total++;
    if (status === 'passing') counts.Passing++;
    if (status === 'warning') counts.Warning++;
    if (status === 'critical') counts.Critical++;
    yield;
  }
  return byName.size === 0 ? null : [...byName.keys()].sort().map((name) => byName.get(name)!);
}

/** The services that the caller may read, by name. With a peer, the reader and the context have to be those of that peer. */
export function* listServices(
  reader: StateReader,
  peer: string,
  context: ReadContext,
  matches: (instance: CheckServiceNode) => boolean,
  { instanceHealth }: RpcRequest<'Internal.ServiceSummaries'>,
): Steps<JsonText<ListedService>[]> {
  const tallies = yield* tallyServices(reader, reader.scan(servicesTable), context, matches);
  const linkCounts = new Map<string, number>();
  const linked = new Set<string>();
  for (const [key, { name, instances }] of peer === '' ? tallies : []) {
    yield;
    if (!instances.some(({ Service }) => Service.Kind.endsWith('-gateway'))) continue;
    const behind = findServicesBehind(reader, name).filter((service) => !isHidden(context, 'service', service));
    if (behind.length > 0) linkCounts.set(key, behind.length);
    for (const service of behind) linked.add(foldName(service));
  }
  return yield* flatMapInSteps([...tallies.keys()].sort(), (key) => {
    const tally = tallies.get(key)!;
    const AssociatedServiceCount = linkCounts.get(key);
    const listing = {
      ConnectedWithProxy: tally.sidecars.length > 0,
      ConnectedWithGateway: tally.instances.length > 0 && linked.has(key),
      ...(AssociatedServiceCount !== undefined && { GatewayConfig: { AssociatedServiceCount } }),
      ...(instanceHealth && countFailing(tally)),
      ...(peer !== '' && { PeerName: peer }),
    };
    return [JSON.stringify(Object.assign(summarize(tally), listing) satisfies ListedService)];
  });
}
