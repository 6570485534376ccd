import type { TrafficEdge } from '@lictor/protocol';

/** A drawing with more edges is unreadable. The table lists all of them. */
export const MAX_DRAWN_EDGES = 60;

export function callsOf(edge: TrafficEdge): number {
  return edge.Allowed + edge.Denied + edge.Audited;
}

/** Returns the edges within a number of hops of a service, towards both its upstreams and its callers. */
export function edgesAround(all: readonly TrafficEdge[], service: string, hops: number): TrafficEdge[] {
  const source = ({ Source, SourcePeer }: TrafficEdge): string | undefined => (SourcePeer ? undefined : Source);
  const destination = ({ Destination }: TrafficEdge): string => Destination;
  const walk = (near: typeof source, far: typeof source): TrafficEdge[] => {
    const unvisited = Map.groupBy(all, near);
    unvisited.delete(undefined);
    const levels: TrafficEdge[][] = [];
    let names = new Set<string | undefined>([service]);
    while (levels.length < hops && names.size > 0) {
      const level = [...names].flatMap((name) => unvisited.get(name) ?? []);
      for (const name of names) unvisited.delete(name);
      levels.push(level);
      names = new Set(level.map(far));
    }
    return levels.flat();
  };
  return [...new Set([...walk(source, destination), ...walk(destination, source)])];
}

/** Keeps denied, audited and failing edges, and then the busiest. Calls count by their magnitude, so that the choice rarely changes. */
export function edgesToDraw(edges: readonly TrafficEdge[]): readonly TrafficEdge[] {
  const trouble = (edge: TrafficEdge): number => (edge.LastOutcome === 'allowed' ? Math.sign(edge.Errors) : 2);
  const magnitude = (edge: TrafficEdge): number => String(callsOf(edge)).length;
  const chosen = new Set(edges.toSorted((a, b) => trouble(b) - trouble(a) || magnitude(b) - magnitude(a)).slice(0, MAX_DRAWN_EDGES));
  return edges.filter((edge) => chosen.has(edge));
}
