import type { DeclaredUpstream, ObservationPeriod, TrafficEdge } from '@lictor/protocol/internal';
import type { Tone } from '../../components/values.tsx';
import { formatLatency, formatRate, formatShare } from '../../text/format.ts';
import { type Figures, figuresOf, rankOf, type Trouble } from '../traffic/figures.ts';

/** How an edge is doing. Each `line` has a pattern of its own, so that colour is never the only sign. */
export interface Condition {
  readonly word: string;
  readonly tone: Tone;
  readonly line: 'calls' | 'errors' | 'denials' | 'declared';
  /** It is above 0 for trouble, and higher for a more severe one. */
  readonly rank: number;
}

type Verdict = DeclaredUpstream['Verdict'];

const WITH_CALLS: Readonly<Record<Trouble, Omit<Condition, 'rank'>>> = {
  none: { word: 'healthy', tone: 'plain', line: 'calls' },
  audited: { word: 'audited', tone: 'warn', line: 'denials' },
  'some errors': { word: 'some errors', tone: 'warn', line: 'errors' },
  'partly denied': { word: 'partly denied', tone: 'warn', line: 'denials' },
  denied: { word: 'denied', tone: 'bad', line: 'denials' },
  failing: { word: 'failing', tone: 'bad', line: 'errors' },
};

/** A call that would be denied is less urgent than any trouble of real calls. */
const WITHOUT_CALLS: Readonly<Record<NonNullable<Verdict> | 'unknown', Condition>> = {
  unknown: { word: 'no calls', tone: 'plain', line: 'declared', rank: -1 },
  allowed: { word: 'no calls, allowed', tone: 'plain', line: 'declared', rank: -1 },
  permissions: { word: 'no calls, L7 rules', tone: 'plain', line: 'declared', rank: -0.5 },
  audited: { word: 'no calls, audited', tone: 'warn', line: 'declared', rank: 0.25 },
  denied: { word: 'no calls, denied', tone: 'bad', line: 'declared', rank: 0.5 },
};

export const VERDICTS: Readonly<Record<NonNullable<Verdict>, string>> = {
  allowed: 'allowed',
  permissions: 'L7 rules',
  audited: 'audited',
  denied: 'denied',
};

/** The statuses of a service, from the least to the most severe. */
const STATUSES = ['passing', 'unknown', 'some errors', 'warning', 'failing', 'critical'] as const;
export type ServiceStatus = (typeof STATUSES)[number];

/** The words for the statuses that come from calls. They differ from those for checks, which may stand beside them. */
export const ERRORS: Readonly<Partial<Record<ServiceStatus, string>>> = { 'some errors': 'some errors', failing: 'calls failing' };

/** An upstream that intentions deny or audit shows that at once, whatever has happened to the earlier calls of the period. */
export function conditionOf(figures: Figures | undefined, verdict: Verdict): Condition {
  if (figures === undefined) return WITHOUT_CALLS[verdict ?? 'unknown'];
  const isAudited = verdict === 'audited' && WITH_CALLS[figures.trouble].line !== 'errors';
  const trouble = verdict === 'denied' || isAudited ? verdict : figures.trouble;
  return { ...WITH_CALLS[trouble], rank: rankOf(trouble) };
}

/** The two lines of an edge's label: the share that is in trouble, or else the rate and the median latency. */
export function labelOf(edge: { condition: Condition; figures: Figures | undefined; verdict: Verdict }): readonly [string, string] {
  const { condition, figures, verdict } = edge;
  if (figures === undefined) return ['no calls', verdict === undefined ? '' : VERDICTS[verdict]];
  if (condition.line === 'errors') return [formatShare(1 - (figures.success ?? 1)), 'errors'];
  const [share, word] = condition.word === 'audited' ? [figures.audited, 'audited'] : [figures.denied, 'denied'];
  if (condition.line === 'denials') return [share === 0 ? 'now' : formatShare(share), word];
  return [formatRate(figures.perSecond), figures.latencyMs === undefined ? '' : formatLatency(figures.latencyMs.P50)];
}

/** The worse of a service's checks and its errors. Denials do not count, because they are no fault of the service. */
export function statusOf(health: string, calls: readonly TrafficEdge[], period: ObservationPeriod): ServiceStatus {
  const passed = calls.map((each) => ({ ...each, Denied: 0 }));
  const { trouble } = figuresOf(passed, period);
  const known = (word: string) => STATUSES.find((status) => status === word);
  return worstStatus([known(health) ?? 'unknown', known(trouble) ?? 'passing']);
}

export function worstStatus(statuses: readonly ServiceStatus[]): ServiceStatus {
  return STATUSES.findLast((status) => statuses.includes(status)) ?? 'passing';
}

export function isTroubled(status: ServiceStatus): boolean {
  return status !== 'passing' && status !== 'unknown';
}
