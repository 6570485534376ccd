import type { ObservationPeriod, TrafficEdge } from '@lictor/protocol/internal';

/** The shares of failed calls from which traffic is shown as a warning, and as failing. */
const WARNING_SHARE = 0.01;
const FAILING_SHARE = 0.1;

/** What is wrong with some traffic, from the least to the most severe. */
const TROUBLES = ['none', 'audited', 'some errors', 'partly denied', 'denied', 'failing'] as const;
export type Trouble = (typeof TROUBLES)[number];

/** What every page says about the calls of an edge or a service. Shares are from 0 to 1. */
export interface Figures {
  readonly perSecond: number;
  /** The share of the calls that passed the intentions and did not fail. It is undefined when none has passed. */
  readonly success: number | undefined;
  readonly denied: number;
  readonly audited: number;
  /** Percentiles cannot be added up. For several edges, the median is the mean of theirs by calls, and the 99th percentile is the highest. */
  readonly latencyMs: TrafficEdge['LatencyMs'];
  readonly trouble: Trouble;
}

export function callsOf({ Allowed, Denied, Audited }: TrafficEdge): number {
  return Allowed + Denied + Audited;
}

export function figuresOf(edges: readonly TrafficEdge[], { Since, Until }: Pick<ObservationPeriod, 'Since' | 'Until'>): Figures {
  const sum = (count: (edge: TrafficEdge) => number): number => edges.reduce((total, edge) => total + count(edge), 0);
  const calls = sum(callsOf);
  const denied = sum(({ Denied }) => Denied);
  const errors = sum(({ Errors }) => Errors);
  // A call is counted when it begins and its error when it ends, so a period can have more errors than calls.
  const passed = Math.max(calls - denied, errors);
  const shares = {
    success: passed === 0 ? undefined : 1 - errors / passed,
    denied: denied / Math.max(1, calls),
    audited: sum(({ Audited }) => Audited) / Math.max(1, calls),
  };
  const seconds = Math.max(1, (Date.parse(Until) - Date.parse(Since)) / 1000);
  return { perSecond: calls / seconds, ...shares, latencyMs: latencyOf(edges), trouble: troubleOf(shares) };
}

/** A higher number is a more severe trouble. */
export function rankOf(trouble: Trouble): number {
  return TROUBLES.indexOf(trouble);
}

export function troubleOf({ success = 1, denied, audited }: Pick<Figures, 'success' | 'denied' | 'audited'>): Trouble {
  if (success <= 1 - FAILING_SHARE) return 'failing';
  if (denied > 0) return denied === 1 ? 'denied' : 'partly denied';
  if (success <= 1 - WARNING_SHARE) return 'some errors';
  return audited > 0 ? 'audited' : 'none';
}

function latencyOf(edges: readonly TrafficEdge[]): TrafficEdge['LatencyMs'] {
  let [calls, weighted, P99] = [0, 0, 0];
  for (const { LatencyMs, Allowed, Audited } of edges) {
    if (LatencyMs === undefined) continue;
    calls += Allowed + Audited;
    weighted += (Allowed + Audited) * LatencyMs.P50;
    P99 = Math.max(P99, LatencyMs.P99);
  }
  return calls === 0 ? undefined : { P50: weighted / calls, P99 };
}
