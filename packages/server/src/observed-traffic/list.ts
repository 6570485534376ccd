import type { Steps } from '@lictor/base';
import { hiddenShare } from '@lictor/mesh/internal';
import { isSameName, LictorError, type ObservedTraffic, type TrafficEdge, type TrafficQuery } from '@lictor/protocol/internal';
import { isHidden, type ReadContext } from '../queries/acl.ts';
import type { InstanceEnds, Visibility } from './instance-counts.ts';
import type { TrafficStore } from './store.ts';
import { windowUntil } from './window.ts';

/** Lists the edges that a query selects and its caller may see, with one step for each edge. @throws LictorError `invalid-argument` */
export function* listTraffic(store: TrafficStore, query: TrafficQuery, context: ReadContext, nowMs: number): Steps<ObservedTraffic> {
  const { authorizer } = context;
  if (query.instances && !query.destination) throw new LictorError('invalid-argument', 'instances needs a destination');
  const window = windowUntil(nowMs, query.windowMs);
  const period = {
    Since: new Date(Math.min(nowMs, Math.max(window.startMs, store.sinceMs))).toISOString(),
    Until: new Date(nowMs).toISOString(),
    Truncated: store.lostAtMs !== undefined && store.lostAtMs >= window.startMs,
  };
  const Edges: TrafficEdge[] = [];
  const names = [query.service, query.source, query.destination];
  if (names.some((name) => name && isHidden(context, 'service', name))) return { ...period, Hidden: 'all', Edges };
  for (const [, edge] of store.edges()) {
    yield;
    const { Destination, lastSeenMs, denial } = edge.facts;
    if (lastSeenMs < window.startMs || !selects(query, edge.facts)) continue;
    if (!mayRead(context, edge.facts)) {
      context.noteFiltered();
      continue;
    }
    const hidesDenial = denial !== undefined && !authorizer.allows('intention', Destination, 'read');
    if (hidesDenial) context.noteFiltered();
    Edges.push(edge.describe(window, { series: query.series === true, denial: !hidesDenial }));
  }
  // Unless the query names both ends of its edges, the other end may be any service.
  const Hidden = query.source && query.destination ? undefined : hiddenShare(authorizer, 'service', 'read');
  const answer = { ...period, ...(Hidden && { Hidden }), Edges };
  if (!query.instances || !query.destination) return answer;
  const byInstance = yield* store.instances.describe(query.destination, window.startMs, nowMs, (ends) =>
    visibilityOf(ends, query, context),
  );
  return { ...answer, ...byInstance };
}

/** The calls to an instance are as visible as their edge. Its name needs the permission that the catalog asks for it, `node:read`. */
function visibilityOf(ends: InstanceEnds, query: TrafficQuery, context: ReadContext): Visibility {
  const { authorizer } = context;
  if (!selects(query, ends) || !mayRead(context, ends)) return 'hidden';
  if (ends.Instance === undefined || authorizer.allows('node', ends.Instance.Node, 'read')) return 'named';
  context.noteFiltered();
  return 'unnamed';
}

function mayRead({ authorizer }: ReadContext, { Source, Destination }: InstanceEnds): boolean {
  return authorizer.allows('service', Destination, 'read') && authorizer.allows('service', Source, 'read');
}

/** Whether the query selects the edge. A source in a peered cluster never matches a name, because names in queries mean local services. */
function selects({ service, source, destination }: TrafficQuery, { Source, SourcePeer, Destination }: InstanceEnds): boolean {
  const isFrom = (name: string | undefined): boolean => !name || (SourcePeer === '' && isSameName(name, Source));
  const isTo = (name: string | undefined): boolean => !name || isSameName(name, Destination);
  return isFrom(source) && isTo(destination) && (isFrom(service) || isTo(service));
}
