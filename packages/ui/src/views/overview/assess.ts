import type { DoctorFinding, ObservedTraffic, TrafficEdge } from '@lictor/protocol/internal';
import type { LiveAnswer } from '../../api/live.ts';
import { worstFirst } from '../catalog/summaries.ts';
import { type Figures, figuresOf, rankOf } from '../traffic/figures.ts';

/** How much is known of one subject of the overview. Only `whole` can prove that nothing is wrong. */
export type Coverage = { readonly is: 'whole' | 'pending' } | { readonly is: 'partial'; readonly reason: string };

export type OverallStatus = 'trouble' | 'pending' | 'partial' | 'well';

export interface TroubledPair {
  readonly pair: Pick<TrafficEdge, 'Source' | 'SourcePeer' | 'Destination'>;
  readonly figures: Figures;
}

/**
 * @param what a plural noun for the content of the answer
 * @param mayHide says that the token's rules may hide items although the answer does not say so
 */
export function coverageOf(what: string, { status, error, isFiltered }: Omit<LiveAnswer<unknown>, 'value'>, mayHide = false): Coverage {
  if (status === 0) return { is: 'pending' };
  if (status === 403) return { is: 'partial', reason: `The ${what} are hidden from your token.` };
  if (status !== 200) return { is: 'partial', reason: `The ${what} cannot be read: ${error}` };
  if (!isFiltered && !mayHide) return { is: 'whole' };
  return { is: 'partial', reason: `Some ${what} ${isFiltered ? 'are' : 'may be'} hidden from your token.` };
}

export function overallStatusOf(concerns: number, coverage: readonly Coverage[]): OverallStatus {
  if (concerns > 0) return 'trouble';
  if (coverage.some(({ is }) => is === 'pending')) return 'pending';
  return coverage.some(({ is }) => is === 'partial') ? 'partial' : 'well';
}

/** The pairs with errors and those with denials, each judged without the other, because one pair can have both. */
export function troubledPairs(traffic: ObservedTraffic): Record<'failing' | 'denied', readonly TroubledPair[]> {
  const groups = [...Map.groupBy(traffic.Edges, keyOf).values()];
  const judge = (adjust: (edge: TrafficEdge) => TrafficEdge): TroubledPair[] => {
    const pairs = groups.map((edges) => ({ pair: edges[0]!, figures: figuresOf(edges.map(adjust), traffic) }));
    return worstFirst(
      pairs.filter(({ figures }) => figures.trouble !== 'none'),
      ({ figures }) => rankOf(figures.trouble),
    );
  };
  return {
    failing: judge((edge) => ({ ...edge, Allowed: edge.Allowed + edge.Audited, Audited: 0, Denied: 0 })),
    denied: judge((edge) => ({ ...edge, Errors: 0 })),
  };
}

/** The page of the object that a finding of the doctor concerns. The form of the subject depends on the check. */
export function pageOfFinding(check: string, { Subject }: Pick<DoctorFinding, 'Subject'>): { route: string[]; filter?: string } {
  if (check === 'upstreams') return { route: ['services', Subject.split(' => ').at(-1)!, 'intentions'] };
  if (Subject === 'cluster') return { route: [check === 'certificates' ? 'ca' : check === 'versions' ? 'members' : 'servers'] };
  const [, owner, name] = /^([^/]+)\/(.+)$/s.exec(Subject) ?? [];
  if (owner && name && check === 'entries') return { route: ['config', owner, name] };
  if (owner && name && check === 'sidecars') return { route: ['nodes', owner, 'service-instances'], filter: name };
  return { route: ['nodes', Subject] };
}

function keyOf({ Source, SourcePeer, Destination }: TrafficEdge): string {
  return JSON.stringify([SourcePeer, Source, Destination]);
}
