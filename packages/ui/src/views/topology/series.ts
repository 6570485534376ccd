import type { ObservationPeriod, TrafficEdge } from '@lictor/protocol/internal';

export const MINUTE_MS = 60_000;
/** Counts reach the servers some seconds late, so a minute that has just begun would look like a drop. It is shown from this age on. */
const MIN_AGE_MS = 30_000;
/** Minutes before the servers began to observe are left out, as long as this many remain. */
const MIN_MINUTES = 6;

/** The figures of an edge for each minute. Shares are from 0 to 1. */
export interface Minutes {
  readonly startMs: number;
  readonly perSecond: readonly number[];
  readonly errors: readonly number[];
  readonly denied: readonly number[];
}

export function minutesOf(series: NonNullable<TrafficEdge['Series']>, period: Pick<ObservationPeriod, 'Since' | 'Until'>): Minutes {
  const [sinceMs, untilMs] = [Date.parse(period.Since), Date.parse(period.Until)];
  const kept = Math.max(MIN_MINUTES, Math.floor(untilMs / MINUTE_MS) - Math.floor(sinceMs / MINUTE_MS) + 1);
  const end = untilMs % MINUTE_MS < MIN_AGE_MS && series.Calls.at(-2) ? -1 : undefined;
  const [Calls, Errors, Denied] = [series.Calls.slice(-kept, end), series.Errors.slice(-kept, end), series.Denied.slice(-kept, end)];
  const startMs = (Math.floor(untilMs / MINUTE_MS) - Math.min(kept, series.Calls.length) + 1) * MINUTE_MS;
  const observedMs = (minute: number): number =>
    Math.min(untilMs, startMs + (minute + 1) * MINUTE_MS) - Math.max(sinceMs, startMs + minute * MINUTE_MS);
  return {
    startMs,
    perSecond: Calls.map((calls, minute) => (1000 * calls) / Math.max(1000, observedMs(minute))),
    errors: Errors.map((errors, minute) => errors / Math.max(1, errors, Calls[minute]! - Denied[minute]!)),
    denied: Denied.map((denied, minute) => denied / Math.max(1, Calls[minute]!)),
  };
}
