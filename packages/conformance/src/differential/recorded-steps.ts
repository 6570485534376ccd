import { RECORDED_HTTP } from '../replay-http.ts';
import { compareRow } from '../replay/compare-row.ts';
import type { HttpAnswer } from '../replay/exchange.ts';
import { readRecorded } from '../replay/recorded.ts';
import type { Difference, Step } from './step.ts';

/** A recorded request that is left out. */
export interface Exclusion {
  /** A pattern that matches `METHOD path {"headers":..., "body":...}`. */
  readonly request: string;
  readonly reason: string;
}

/** Groups that read the catalog. */
const SETTLED = new Set(['catalog', 'health']);

/** Matches the paths whose lists have the order of a Go map or of random ids. */
const UNORDERED = /^\/v1\/(agent\/health|catalog\/services|session\/(list|node))/;

/** Returns the requests that were recorded with Consul 1.21, without those that 1.8.7 does not support. */
export function recordedSteps(exclusions: readonly Exclusion[]): Step[] {
  const patterns = exclusions.map(({ request }) => new RegExp(request));
  // Each agent publishes its own coordinate at a random time after 15 s, which would change these answers in a slow run.
  const { first = [], later = [] } = Object.groupBy(readRecorded(RECORDED_HTTP), ({ group, request }) =>
    group === 'coordinate' && request.method === 'GET' ? 'first' : 'later',
  );
  return [...first, ...later].flatMap((row) => {
    const { method, path, headers, body } = row.request;
    if (patterns.some((pattern) => pattern.test(`${method} ${path} ${JSON.stringify({ headers, body })}`))) return [];
    return { ...row.request, group: row.group, unordered: UNORDERED.test(path), recorded: row, settled: SETTLED.has(row.group) };
  });
}

/** Whether Lictor differs from Consul 1.8.7 but answers as the recording of 1.21 does. The newer version takes precedence. */
export function isSettledByRecording({ recorded }: Step, difference: Difference, ours: HttpAnswer, theirs: HttpAnswer): boolean {
  if (recorded === undefined) return false;
  const atPath = (answer: HttpAnswer): boolean => compareRow(recorded, answer).some((text) => isAbout(text, difference.path));
  return atPath(theirs) && !atPath(ours);
}

function isAbout(text: string, path: string): boolean {
  const listed = path.replace(/\.length$/, '');
  return text.startsWith(`${listed}:`);
}
