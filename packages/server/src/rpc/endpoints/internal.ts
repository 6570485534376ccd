import { flatMapInSteps, type Steps } from '@lictor/base';
import {
  evaluateIntention,
  type IngressPlace,
  matchIntentions,
  requireAccess,
  ruleIdOf,
  unobserved,
  type Verdict,
} from '@lictor/mesh/internal';
import { type Intention, rejected, type RpcRequest, type TopologyNeighbour, WILDCARD } from '@lictor/protocol/internal';
import { isHidden } from '../../queries/acl.ts';
import { auditScopeOf } from '../../queries/audit-mode.ts';
import { exportedTo, findExports } from '../../queries/exports.ts';
import { contextOfPeer, readerOfPeer, withPeer } from '../../queries/peer-view.ts';
import { countHealth, describeNode, encodeNodeInfo, listNodes, listServices } from '../../queries/summaries/catalog.ts';
import { findServicesBehind, summarizeGateway } from '../../queries/summaries/gateways.ts';
import { emptyTally, EXTERNAL_SOURCE, summarize } from '../../queries/summaries/tally.ts';
import { findServiceGraph, findTopology } from '../../queries/summaries/topology.ts';
import { checksTable, nodeKey, nodesTable, servicesTable } from '../../state/tables/catalog.ts';
import { configEntriesTable } from '../../state/tables/config-entries.ts';
import { IMPORTED_TABLES } from '../../state/tables/imported.ts';
import { rowKey } from '../../state/tables/keys.ts';
import { peeringsTable } from '../../state/tables/peerings.ts';
import type { StateReader } from '../../state/types.ts';
import type { SlicedReads } from '../sliced-reads.ts';
import type { ReadContext, ReadEndpoint, ReadEndpoints } from '../types.ts';
import { candidates, readable } from './intention.ts';
import { checkServiceNodeFilter, nodeInfoFilter } from './shared/filter.ts';

/**
 * The tables on which catalog queries depend. The table of check groups is left out, because it changes only together with one of these.
 */
const CATALOG = [nodesTable, servicesTable, checksTable];
const IMPORTS = [peeringsTable, ...IMPORTED_TABLES.values()];
const MESH = [...CATALOG, configEntriesTable];

export function createInternalReads(sliced: SlicedReads, place: IngressPlace, defaultVerdict: Verdict): ReadEndpoints {
  return {
    'Internal.NodeDump': sliced.endpoint([...CATALOG, ...IMPORTS], acrossPeers(listNodes, nodeInfoFilter)),
    'Internal.NodeInfo': withPeer(nodeInfo),
    'Internal.ServiceSummaries': sliced.endpoint([...MESH, ...IMPORTS], acrossPeers(listServices, checkServiceNodeFilter)),
    'Internal.ExportedServices': sliced.endpoint([servicesTable, configEntriesTable, peeringsTable], exportedServices),
    'Internal.CatalogOverview': sliced.endpoint(CATALOG, countHealth),
    'Internal.GatewayServices': sliced.endpoint(MESH, (reader, { gateway }, context) => {
      requireAccess(context.authorizer, 'service', gateway, 'read');
      return summarizeGateway(reader, gateway, place, context);
    }),
    'Internal.GatewayIntentions': sliced.endpoint([servicesTable, configEntriesTable], gatewayIntentions),
    'Internal.ServiceGraph': sliced.endpoint([servicesTable, configEntriesTable], (reader, _request, context) => {
      const intentionsTo = (name: string) => candidates(reader, 'destination', name);
      return findServiceGraph(reader, { datacenter: context.datacenter, defaultVerdict, intentionsTo }, context);
    }),
    'Internal.ServiceTopology': sliced.endpoint(MESH, (reader, { service, kind }, context) =>
      findTopology(
        reader,
        { service, kind, decide: (source, destination) => decide(reader, source, destination, defaultVerdict) },
        context,
      ),
    ),
  };
}

/** Lists the rows of the request's peer or, without one, the local rows and then those of each peer. */
function acrossPeers<Item, Matches, Request extends RpcRequest<'Internal.NodeDump'>>(
  list: (reader: StateReader, peer: string, context: ReadContext, matches: Matches, request: Request) => Steps<Item[]>,
  compile: (filter: string) => Matches,
) {
  return function* (reader: StateReader, request: Request, context: ReadContext): Steps<Item[]> {
    const matches = compile(request.filter);
    const peers = request.peer === '' ? ['', ...Array.from(reader.scan(peeringsTable), ({ Name }) => Name)] : [request.peer];
    const lists: Item[][] = [];
    for (const peer of peers) lists.push(yield* list(readerOfPeer(reader, peer), peer, contextOfPeer(context, peer), matches, request));
    return lists.flat();
  };
}

const nodeInfo: ReadEndpoint<'Internal.NodeInfo'> = (reader, request, context) => {
  const node = isHidden(context, 'node', request.node) ? undefined : reader.get(nodesTable, nodeKey(request.node));
  return node === undefined ? null : encodeNodeInfo(describeNode(reader, node, request.peer, context));
};

function exportedServices(reader: StateReader, { peer }: RpcRequest<'Internal.ExportedServices'>, context: ReadContext) {
  if (peer === '') throw rejected('must provide PeerName');
  const names = reader.get(peeringsTable, rowKey(peer)) === undefined ? [] : exportedTo(findExports(reader), rowKey(peer));
  const managesExports = unobserved(context.authorizer).allows('mesh', '', 'write');
  const blank = { ...summarize(emptyTally('')), Datacenter: context.datacenter, ConnectedWithProxy: false, ConnectedWithGateway: false };
  return flatMapInSteps(names, (Name) => (managesExports || !isHidden(context, 'service', Name) ? [{ ...blank, Name }] : []));
}

function* gatewayIntentions(
  reader: StateReader,
  { gateway }: RpcRequest<'Internal.GatewayIntentions'>,
  context: ReadContext,
): Steps<Intention[]> {
  // Intentions for the wildcard match every service, and are listed once.
  const found = new Map<string, Intention>();
  for (const name of findServicesBehind(reader, gateway)) {
    const matching = matchIntentions(candidates(reader, 'destination', name), 'destination', name);
    for (const intention of readable(matching, context)) found.set(ruleIdOf(intention), intention);
    yield;
  }
  return [...found.values()];
}

function decide(reader: StateReader, source: string, destination: string, defaultVerdict: Verdict): TopologyNeighbour['Intention'] {
  const intentions = candidates(reader, 'destination', destination);
  const audit = auditScopeOf(reader, destination);
  const { verdict, ruleId } = evaluateIntention({ source: { name: source }, destination, intentions, defaultVerdict, audit });
  const rule = intentions.find((intention) => ruleIdOf(intention) === ruleId);
  return {
    Allowed: verdict === 'allow',
    HasPermissions: (rule?.Permissions?.length ?? 0) > 0,
    ExternalSource: rule?.Meta?.[EXTERNAL_SOURCE] ?? '',
    HasExact: rule !== undefined && rule.SourceName !== WILDCARD && rule.DestinationName !== WILDCARD,
    DefaultAllow: defaultVerdict === 'allow',
  };
}
