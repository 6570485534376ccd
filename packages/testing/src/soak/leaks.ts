import { median } from '@lictor/test-kit';

/** One sample of a process. */
export interface Sample {
  /** Time since the soak began. */
  readonly atMs: number;
  readonly rssMib: number;
  readonly handles: number;
  /** The heap after a garbage collection; absent until the probe has reported. */
  readonly heapMib?: number;
  readonly timers?: number;
  readonly loopP99Ms?: number;
}

export const METRICS = ['rssMib', 'heapMib', 'handles', 'timers'] as const;
export type Metric = (typeof METRICS)[number];

export interface Trend {
  readonly first: number;
  readonly last: number;
  /** Growth per hour, by linear regression after the warm-up. */
  readonly perHour: number;
  readonly isGrowing: boolean;
}

export interface LeakReport {
  /** The process and its run: each start of a program counts separately. */
  readonly run: string;
  readonly minutes: number;
  readonly trends: Readonly<Partial<Record<Metric, Trend>>>;
  readonly loopP99Ms: number;
  /** Whether the process ran too briefly to show a trend. */
  readonly isTooShort: boolean;
}

/**
 * Growth beyond this tolerance is a leak. Less may be noise, or a follower that became the leader: it has timers for sessions, and
 * Node does not return all memory to the system. The larger of both values counts.
 */
const TOLERANCE: Readonly<Record<Metric, { readonly amount: number; readonly part: number }>> = {
  rssMib: { amount: 48, part: 0.3 },
  heapMib: { amount: 4, part: 0.1 },
  handles: { amount: 20, part: 0.15 },
  timers: { amount: 100, part: 0.15 },
};
const MIN_SAMPLES = 9;
const HOUR_MS = 3_600_000;

/**
 * Judges whether a process leaks. The warm-up is left out, because caches fill, code is compiled and logs reach their length.
 * It leaks when both hold: the regression over the remaining samples rises by more than the tolerance, and the last third of them is above
 * the second third by a third of the tolerance. The second condition excludes a process that has reached a plateau.
 */
export function findLeaks(run: string, samples: readonly Sample[], warmUpMs: number): LeakReport {
  const startMs = samples[0]?.atMs ?? 0;
  const lastMs = samples.at(-1)?.atMs ?? 0;
  const settled = samples.filter(({ atMs }) => atMs - startMs >= warmUpMs);
  const trends: Partial<Record<Metric, Trend>> = {};
  for (const what of METRICS) {
    const points = settled.flatMap(({ atMs, [what]: value }): Point[] => (value === undefined ? [] : [{ atMs, value }]));
    if (points.length >= MIN_SAMPLES) trends[what] = trendOf(points, TOLERANCE[what]);
  }
  return {
    run,
    minutes: (lastMs - startMs) / 60_000,
    trends,
    loopP99Ms: median(settled.flatMap(({ loopP99Ms }) => loopP99Ms ?? [])),
    isTooShort: Object.keys(trends).length === 0,
  };
}

export function hasGrown({ trends }: LeakReport): boolean {
  return Object.values(trends).some(({ isGrowing }) => isGrowing);
}

interface Point {
  readonly atMs: number;
  readonly value: number;
}

function trendOf(points: readonly Point[], { amount, part }: { readonly amount: number; readonly part: number }): Trend {
  const third = Math.floor(points.length / 3);
  const [first, middle, last] = [points.slice(0, third), points.slice(third, -third), points.slice(-third)].map((each) =>
    median(each.map(({ value }) => value)),
  ) as [number, number, number];
  const perMs = slopeOf(points);
  const spanMs = (points.at(-1)?.atMs ?? 0) - (points[0]?.atMs ?? 0);
  const tolerance = Math.max(amount, part * first);
  return { first, last, perHour: perMs * HOUR_MS, isGrowing: perMs * spanMs > tolerance && last - middle > tolerance / 3 };
}

/** The slope of the least-squares line. */
function slopeOf(points: readonly Point[]): number {
  const meanAt = points.reduce((sum, { atMs }) => sum + atMs, 0) / points.length;
  const mean = points.reduce((sum, { value }) => sum + value, 0) / points.length;
  let [covariance, variance] = [0, 0];
  for (const { atMs, value } of points) {
    covariance += (atMs - meanAt) * (value - mean);
    variance += (atMs - meanAt) ** 2;
  }
  return variance === 0 ? 0 : covariance / variance;
}
