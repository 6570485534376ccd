import { type CatalogFilter, type CheckServiceNode, type HealthCheck, type Node, rejected } from '@lictor/protocol/internal';
import { isHidden, mayReadCheck, visible } from '../../queries/acl.ts';
import { sortByDistance } from '../../queries/distance.ts';
import { createCheckLookup, findInstances, hasNodeMeta, wantsNodeMeta } from '../../queries/instances.ts';
import { withPeer } from '../../queries/peer-view.ts';
import { checksTable, nodeKey, nodesTable } from '../../state/tables/catalog.ts';
import { foldName, keyPrefix } from '../../state/tables/keys.ts';
import type { StateReader } from '../../state/types.ts';
import type { ReadContext, ReadEndpoint, ReadEndpoints } from '../types.ts';
import { createCentralConfigMerge } from './shared/central-config.ts';
import { checkFilter, checkServiceNodeFilter } from './shared/filter.ts';

const nodeChecks: ReadEndpoint<'Health.NodeChecks'> = (reader, request, context) => {
  if (request.node === '') throw rejected('Must provide node');
  const matches = checkFilter(request.filter);
  if (isHidden(context, 'node', request.node)) return [];
  const checks = [...reader.scan(checksTable, keyPrefix(request.node))];
  return visibleChecks(checks, context).filter(matches);
};

const serviceChecks: ReadEndpoint<'Health.ServiceChecks'> = (reader, request, context) => {
  if (request.service === '') throw rejected('Must provide service name');
  const checks = isHidden(context, 'service', request.service) ? [] : [...reader.find(checksTable, 'service', foldName(request.service))];
  return answerChecks(reader, checks, request, context);
};

/** `any` lists all checks. Any other value is a status, also one that Consul does not define. */
const checksInState: ReadEndpoint<'Health.ChecksInState'> = (reader, request, context) => {
  const checks = request.state === 'any' ? reader.scan(checksTable) : reader.find(checksTable, 'state', foldName(request.state));
  return answerChecks(reader, [...checks], request, context);
};

const serviceNodes: ReadEndpoint<'Health.ServiceNodes'> = (reader, request, context) => {
  const matches = checkServiceNodeFilter(request.filter);
  const checksOf = createCheckLookup(reader);
  const merge = request.mergeCentralConfig === true ? createCentralConfigMerge(reader) : undefined;
  const answer: CheckServiceNode[] = [];
  for (const { node, service } of findInstances(reader, request, context)) {
    const checks = checksOf(node.Node, service.ID);
    if (request.passingOnly === true && checks.some((check) => check.Status !== 'passing')) continue;
    const instance = { Node: node, Service: merge === undefined ? service : merge(service), Checks: checks };
    if (matches(instance)) answer.push(instance);
  }
  return sortByDistance(reader, request.near, answer, ({ Node: node }) => node.Node);
};

export const healthReads = {
  'Health.NodeChecks': withPeer(nodeChecks),
  'Health.ServiceChecks': withPeer(serviceChecks),
  'Health.ChecksInState': withPeer(checksInState),
  'Health.ServiceNodes': withPeer(serviceNodes),
} satisfies ReadEndpoints;

function answerChecks(
  reader: StateReader,
  checks: readonly HealthCheck[],
  query: CatalogFilter,
  context: ReadContext,
): readonly HealthCheck[] {
  const matches = checkFilter(query.filter);
  const { nodeMeta } = query;
  const onNodes = wantsNodeMeta(nodeMeta) ? checks.filter((check) => hasNodeMeta(nodeOf(reader, check), nodeMeta)) : checks;
  return sortByDistance(reader, query.near, visibleChecks(onNodes, context).filter(matches), (check) => check.Node);
}

function visibleChecks(checks: readonly HealthCheck[], context: ReadContext): readonly HealthCheck[] {
  return visible(context, checks, (check) => mayReadCheck(context.authorizer, check));
}

function nodeOf(reader: StateReader, check: HealthCheck): Node | undefined {
  return reader.get(nodesTable, nodeKey(check.Node));
}
