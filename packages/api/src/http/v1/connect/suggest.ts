import { flatMapInSteps } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { hiddenShare, largestShare, splitDefaultRule, suggestIntentions } from '@lictor/mesh/internal';
import {
  type CallOptions,
  foldName,
  type IntentionSuggestions,
  isSameName,
  type JsonText,
  LictorError,
  type ListedService,
  type TrafficEdge,
} from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import * as openApi from '../../openapi/operation.ts';
import { jsonReply, metaHeaders, type Reply } from '../../reply/reply.ts';
import { encodeWithLists } from '../../reply/sliced-json.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { refuseNamespace } from '../../request/enterprise.ts';
import { readOptions } from '../../request/read-options.ts';
import { withPermissions } from '../../routing/authorize.ts';
import { acl, type Route } from '../../routing/route.ts';
import { readableItems } from '../agent/filtered.ts';
import { parseWindowMs } from './traffic.ts';

const SUGGEST_INTENTIONS: openApi.Operation = {
  id: 'suggestIntentions',
  summary: 'Propose intentions for the calls that were observed',
  parameters: [openApi.query('destination', 'Only calls to this service.'), openApi.period, openApi.dc],
  answer: openApi.named('IntentionSuggestions'),
};

/** GET /v1/connect/intentions/suggest, Lictor's own endpoint: the intentions that the observed calls need. */
export const suggestRoutes = [
  {
    method: 'GET',
    path: '/v1/connect/intentions/suggest',
    acl: acl.items('intention', 'read'),
    handle: suggest,
    openApi: SUGGEST_INTENTIONS,
  },
] as const satisfies readonly Route[];

type Found = ReturnType<typeof suggestIntentions>;

const ALL_THAT_IS_KEPT = '168h';
const DESTINATIONS_PER_CALL = 100;

async function suggest(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const destination = request.query.get('destination');
  const windowMs = parseWindowMs(request, ALL_THAT_IS_KEPT);
  // Traffic has no index, so the other reads must not wait for one.
  const asked = readOptions(request);
  const options = { ...asked, query: { ...asked.query, minIndex: 0 } };
  const [traffic, services] = await Promise.all([
    deps.server.call('Traffic.List', { windowMs, destination }, options),
    deps.server.call('Internal.ServiceSummaries', { filter: '', peer: '' }, options),
  ]);
  const { Edges, ...period } = traffic.value;
  const byDestination = Map.groupBy(Edges, ({ Destination }) => foldName(Destination));
  const groups = [...byDestination.keys()].sort().map((key) => byDestination.get(key)!);
  const readable = await readableItems(
    groups,
    (authorizer, edges) => authorizer.allows('intention', destinationOf(edges), 'read'),
    request,
    deps,
  );
  const Unobserved = (await new SliceQueue(deps.clock).runNow(flatMapInSteps(services.value, nameInMesh))).filter(
    (name) => !byDestination.has(foldName(name)) && (destination === '' || isSameName(name, destination)),
  );
  const hiddenIntentions = await withPermissions(request, deps, (authorizer) => hiddenShare(authorizer, 'intention', 'read', destination));
  const Hidden = largestShare(period.Hidden, hiddenIntentions);
  const answer: IntentionSuggestions = {
    ...period,
    ...(Hidden && { Hidden }),
    ...(await suggestForAll(readable.items, deps, options)),
    Unobserved,
  };
  const isFiltered =
    traffic.meta.resultsFilteredByAcls || readable.headers.length > 0 || (destination === '' && services.meta.resultsFilteredByAcls);
  return jsonReply(await encodeWithLists(answer, request.indent), metaHeaders({ ...traffic.meta, resultsFilteredByAcls: isFiltered }));
}

/** @param groups the edges of each destination */
async function suggestForAll(
  groups: readonly (readonly TrafficEdge[])[],
  { server, clock }: ApiDeps,
  options: CallOptions,
): Promise<Found> {
  const slices = new SliceQueue(clock);
  const found: Found[] = [];
  for (let start = 0; start < groups.length; start += DESTINATIONS_PER_CALL) {
    const batch = groups.slice(start, start + DESTINATIONS_PER_CALL);
    // With its namespace in front, a name that begins with `peer:` is not taken for a peer.
    const names = batch.map((edges) => `default/${destinationOf(edges)}`);
    const { value } = await server.call('Intention.Match', { by: 'destination', names, withDefault: true }, options);
    for (const [position, edges] of batch.entries()) {
      const { intentions, audit, defaultVerdict } = splitDefaultRule(value[position] ?? []);
      if (defaultVerdict === undefined)
        throw new LictorError('rejected', 'Intentions can be suggested once all servers run a version that can');
      found.push(suggestIntentions(destinationOf(edges), edges, intentions, { defaultVerdict, audit }));
      await slices.turn();
    }
  }
  const Denied = found.flatMap((each) => each.Denied ?? []);
  return {
    Suggestions: found.flatMap((each) => each.Suggestions),
    Unsettled: found.flatMap((each) => each.Unsettled),
    ...(Denied.length > 0 && { Denied }),
  };
}

function destinationOf(edges: readonly TrafficEdge[]): string {
  return edges[0]!.Destination;
}

function nameInMesh(text: JsonText<ListedService>): readonly string[] {
  const service = JSON.parse(text) as ListedService;
  return isInMesh(service) ? [service.Name] : [];
}

function isInMesh(service: ListedService): boolean {
  return !service.PeerName && !service.Kind && (service.ConnectNative || service.ConnectedWithProxy || service.ConnectedWithGateway);
}
