// Finds leaks under load: `npm run soak -- [--minutes 180] [--steady]`. The exit status is 1 when something leaks or when the mesh lost calls.
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { print, tableHead, tableRow } from '@lictor/test-kit';
import { hasGrown, type LeakReport, METRICS, type Trend } from '../src/soak/leaks.ts';
import { runSoak } from '../src/soak/run-soak.ts';

const MINUTE_MS = 60_000;
/** The highest acceptable share of lost calls through sidecars. They depend neither on a leader nor on the client that restarts. */
const MAX_LOST_PART = 0.001;

const { values } = parseArgs({ options: { minutes: { type: 'string', default: '180' }, steady: { type: 'boolean', default: false } } });
const minutes = Number(values.minutes);
const startedMs = performance.now();

function cell(trend: Trend | undefined): string {
  if (trend === undefined) return '-';
  const text = `${trend.first.toFixed(0)} to ${trend.last.toFixed(0)} (${trend.perHour >= 0 ? '+' : ''}${trend.perHour.toFixed(0)}/h)`;
  return trend.isGrowing ? `**${text}**` : text;
}

function line(report: LeakReport): string {
  const { run, minutes: lived, trends, loopP99Ms, isTooShort } = report;
  const judged = isTooShort ? 'too short' : hasGrown(report) ? '**grows**' : 'steady';
  return tableRow([run, lived.toFixed(0), ...METRICS.map((what) => cell(trends[what])), loopP99Ms.toFixed(1), judged]);
}

print(`${minutes} minutes; load ${loadavg()[0]?.toFixed(1) ?? ''}`);
const { reports, loads } = await runSoak({
  minutes,
  sampleEveryMs: 10_000,
  restartClientEveryMs: MINUTE_MS,
  killLeaderEveryMs: Math.min(20, Math.max(2.5, minutes / 4)) * MINUTE_MS,
  warmUpMs: Math.min(10, Math.max(1.5, minutes / 6)) * MINUTE_MS,
  // Without restarts each process lives to the end, and only the second half of its life is judged.
  ...(values.steady && { restartClientEveryMs: Infinity, killLeaderEveryMs: Infinity, warmUpMs: (minutes / 2) * MINUTE_MS }),
  onEvent: (text) => print(`${((performance.now() - startedMs) / MINUTE_MS).toFixed(1)} min: ${text}`),
});

print(`\n${tableHead(['load', 'done', 'failed', 'the last failure'])}`);
for (const { name, done, failed, lastFailure } of loads) print(tableRow([name, done, failed, lastFailure]));
print(`\n${tableHead(['process', 'minutes', 'RSS, MiB', 'heap after a collection, MiB', 'handles', 'timers', 'loop delay p99, ms', ''])}`);
const isShown = ({ isTooShort, minutes: lived }: LeakReport): boolean => !isTooShort || lived > 2;
for (const report of reports.filter(isShown)) print(line(report));
print(
  `(and ${reports.filter((report) => !isShown(report)).length} lives of less than two minutes); load ${loadavg()[0]?.toFixed(1) ?? ''}`,
);

const lost = loads.filter(({ name, done, failed }) => name === 'calls through sidecars' && failed > MAX_LOST_PART * done);
const grown = reports.filter(hasGrown);
const isJudged = reports.some(({ isTooShort }) => !isTooShort);
for (const { run } of grown) print(`${run} grows`);
for (const { failed } of lost) print(`${failed} calls through sidecars were lost`);
if (!isJudged) print('too short to judge anything');
process.exit(grown.length > 0 || lost.length > 0 || !isJudged ? 1 : 0);
