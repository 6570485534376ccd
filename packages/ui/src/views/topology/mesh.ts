import {
  type DeclaredUpstream,
  foldName,
  type GraphedService,
  type ListedService,
  type ObservedTraffic,
  type TrafficEdge,
} from '@lictor/protocol/internal';
import { worstOf } from '../catalog/summaries.ts';
import { type Figures, figuresOf } from '../traffic/figures.ts';
import { type Condition, conditionOf, type ServiceStatus, statusOf } from './condition.ts';

/** A service at an end of an edge. Its id is its folded name, after `peer:PEER/` for the caller from a peer. */
export interface Service {
  readonly id: string;
  readonly name: string;
  readonly peer: string | undefined;
  readonly namespace: string | undefined;
  /** The status of its checks, or why there is none. */
  readonly health: string;
  readonly summary: ListedService | undefined;
  /** The figures of the calls to it. */
  readonly figures: Figures | undefined;
  readonly status: ServiceStatus;
}

/** The calls from one service to another, or an upstream that is declared and has none. Its id is `FROM/TO`. */
export interface Edge {
  readonly id: string;
  readonly from: string;
  readonly to: string;
  readonly pair: Pick<TrafficEdge, 'Source' | 'SourcePeer' | 'Destination'>;
  /** There is one item for each protocol. */
  readonly calls: readonly TrafficEdge[];
  readonly figures: Figures | undefined;
  readonly verdict: DeclaredUpstream['Verdict'];
  readonly condition: Condition;
}

export interface Mesh {
  readonly services: ReadonlyMap<string, Service>;
  readonly edges: readonly Edge[];
  /** The number of services that are part of the mesh and at the end of no edge. */
  readonly idle: number;
}

export interface MeshSources {
  readonly traffic: ObservedTraffic;
  readonly declared: readonly GraphedService[];
  readonly listed: readonly ListedService[];
  /** Whether a service that is not listed does not exist, because the token hides nothing. */
  readonly isListComplete: boolean;
}

/** Joins the observed calls, the declared upstreams and the catalog. */
export function buildMesh({ traffic, declared, listed, isListComplete }: MeshSources): Mesh {
  const catalog = new Map(listed.filter(({ PeerName }) => !PeerName).map((each) => [foldName(each.Name), each]));
  const namespaces = new Map(declared.filter(({ Namespace }) => Namespace).map(({ Name, Namespace }) => [foldName(Name), Namespace]));
  const edges = buildEdges(traffic, declared, (name) => catalog.get(foldName(name))?.Name ?? name);
  const inbound = Map.groupBy(traffic.Edges, ({ Destination }) => foldName(Destination));
  const services = new Map<string, Service>();
  const add = (id: string, name: string, peer?: string): void => {
    if (services.has(id)) return;
    const [summary, calls] = [catalog.get(id), inbound.get(id)];
    const absence = isListComplete ? 'not registered' : 'health unknown';
    const health = peer ? `at peer ${peer}` : summary ? worstOf(summary) : absence;
    const figures = calls && figuresOf(calls, traffic);
    services.set(id, {
      id,
      name,
      peer,
      namespace: namespaces.get(id),
      health,
      summary,
      figures,
      status: statusOf(health, calls ?? [], traffic),
    });
  };
  for (const { from, to, pair } of edges) {
    add(from, pair.Source, pair.SourcePeer);
    add(to, pair.Destination);
  }
  const idle = [...catalog].filter(([id, each]) => (each.ConnectedWithProxy || each.ConnectNative) && !services.has(id));
  return { services, edges, idle: idle.length };
}

function buildEdges(traffic: ObservedTraffic, declared: readonly GraphedService[], spell: (name: string) => string): Edge[] {
  const drafts = new Map<
    string,
    Omit<Edge, 'calls' | 'verdict' | 'figures' | 'condition'> & { calls: TrafficEdge[]; verdict: Edge['verdict'] }
  >();
  const draftOf = ({ Source, SourcePeer, Destination }: Edge['pair']) => {
    const [from, to] = [foldName(SourcePeer ? `peer:${SourcePeer}/${Source}` : Source), foldName(Destination)];
    const id = `${from}/${to}`;
    const pair = SourcePeer
      ? { Source, SourcePeer, Destination: spell(Destination) }
      : { Source: spell(Source), Destination: spell(Destination) };
    if (!drafts.has(id)) drafts.set(id, { id, from, to, pair, calls: [], verdict: undefined });
    return drafts.get(id)!;
  };
  for (const calls of traffic.Edges) draftOf(calls).calls.push(calls);
  for (const { Name: Source, Upstreams } of declared)
    for (const { Name: Destination, Verdict } of Upstreams) draftOf({ Source, Destination }).verdict = Verdict;
  return Array.from(drafts.values(), (draft) => {
    const figures = draft.calls.length === 0 ? undefined : figuresOf(draft.calls, traffic);
    return { ...draft, figures, condition: conditionOf(figures, draft.verdict) };
  });
}

/** Puts the most severe trouble first. Equal edges go by name and not by their figures, so that rows keep their places. */
export function troubleFirst(edges: readonly Edge[]): Edge[] {
  return edges.toSorted((a, b) => b.condition.rank - a.condition.rank || (a.id < b.id ? -1 : 1));
}

/** Returns the edges within a number of hops of a service, towards both its upstreams and its callers. */
export function edgesAround(all: readonly Edge[], service: string, hops: number): Edge[] {
  const walk = (near: 'from' | 'to', far: 'from' | 'to'): Edge[] => {
    const unvisited = Map.groupBy(all, (edge) => edge[near]);
    const levels: Edge[][] = [];
    let ids = new Set([service]);
    while (levels.length < hops && ids.size > 0) {
      const level = [...ids].flatMap((id) => unvisited.get(id) ?? []);
      for (const id of ids) unvisited.delete(id);
      levels.push(level);
      ids = new Set(level.map((edge) => edge[far]));
    }
    return levels.flat();
  };
  return [...new Set([...walk('from', 'to'), ...walk('to', 'from')])];
}
