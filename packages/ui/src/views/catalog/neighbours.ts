import {
  foldName,
  isSameName,
  type ObservedTraffic,
  type TopologyNeighbour,
  type TrafficEdge,
  type Upstream,
} from '@lictor/protocol/internal';
import { type Figures, figuresOf, rankOf } from '../traffic/figures.ts';
import { worstFirst } from './summaries.ts';

/** A service at the other end of an edge. It has no figures when it is declared as an upstream and was not called. */
export interface Neighbour {
  readonly name: string;
  readonly peer?: string | undefined;
  readonly figures?: Figures;
}

export function callersOf(service: string, traffic: ObservedTraffic): Neighbour[] {
  return troubleFirst(join(edgesTo(service, traffic), traffic, ({ Source, SourcePeer }) => ({ name: Source, peer: SourcePeer })));
}

export function upstreamsOf(service: string, declared: readonly string[], traffic: ObservedTraffic): Neighbour[] {
  const edges = traffic.Edges.filter(({ Source, SourcePeer }) => !SourcePeer && isSameName(Source, service));
  const all = [...declared.map((name) => ({ name })), ...join(edges, traffic, ({ Destination }) => ({ name: Destination }))];
  return troubleFirst([...new Map(all.map((each) => [foldName(each.name), each])).values()]);
}

export function edgesTo(service: string, { Edges }: ObservedTraffic): TrafficEdge[] {
  return Edges.filter(({ Destination }) => isSameName(Destination, service));
}

/** Whether an upstream is a service of this datacenter. Only then are its intentions, health and calls known here. */
export function isLocal({ DestinationType, DestinationPeer, Datacenter }: Upstream, datacenter: string): boolean {
  return DestinationType !== 'prepared_query' && !DestinationPeer && (Datacenter || datacenter) === datacenter;
}

/** What the intentions decide about the calls to an upstream. Those to a name that only routes are decided where the routes end. */
export function verdictOn({ Source, Intention }: Pick<TopologyNeighbour, 'Source' | 'Intention'>): string {
  if (Source === 'routing-config') return 'by route';
  if (Intention.HasPermissions) return 'by request';
  return Intention.Allowed ? 'allowed' : 'denied';
}

/** Joins the edges of each neighbour, which has one for each protocol. */
function join(edges: readonly TrafficEdge[], traffic: ObservedTraffic, endOf: (edge: TrafficEdge) => Neighbour): Neighbour[] {
  const groups = Map.groupBy(edges, (edge) => foldName(JSON.stringify(endOf(edge))));
  return [...groups.values()].map((group) => ({ ...endOf(group[0]!), figures: figuresOf(group, traffic) }));
}

function troubleFirst(neighbours: readonly Neighbour[]): Neighbour[] {
  const byName = neighbours.toSorted((a, b) => a.name.localeCompare(b.name));
  return worstFirst(byName, ({ figures }) => rankOf(figures?.trouble ?? 'none'));
}
