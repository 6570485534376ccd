import { formatDuration, type ProxyReport } from '@lictor/protocol/internal';
import { columnize } from '../../text/columns.ts';
import { printable } from '../../text/printable.ts';

/** Formats a table with one line for each proxy, followed by their errors, rejections and warnings. */
export function formatReports(reports: readonly ProxyReport[], nowMs: number): string {
  if (reports.length === 0) return 'This agent has no proxies for which the token has service:write.';
  const sorted = reports.toSorted((a, b) => nameOf(a).localeCompare(nameOf(b), 'en'));
  const rows = sorted.map((one) => [
    one.ProxyID || '-',
    one.Node,
    one.Service,
    one.Stream?.Software || '-',
    one.State,
    ago(one.SyncedAt, nowMs),
  ]);
  const problems = sorted.map((report) => [`${nameOf(report)}:`, ...problemsOf(report)]).filter((lines) => lines.length > 1);
  const table = columnize([['Proxy', 'Node', 'Service', 'Software', 'State', 'Synced'], ...rows.map((row) => row.map(printable))]);
  return [table, ...problems.map((lines) => lines.map(printable).join('\n  '))].join('\n\n');
}

/** Formats the whole report of one proxy: its stream, its resources and its problems. */
export function formatReport(report: ProxyReport, nowMs: number): string {
  const { Stream, Resources } = report;
  const summary = [
    ['Proxy:', report.ProxyID || '-'],
    ['Node:', report.Node],
    ['Service:', report.Service],
    ['State:', report.State],
    ['Software:', Stream?.Software || '-'],
    [
      'Stream:',
      Stream === null ? '-' : `${Stream.Protocol} from ${Stream.Address || 'a Unix socket'}, opened ${ago(Stream.ConnectedAt, nowMs)}`,
    ],
    ['Changed:', ago(report.ChangedAt, nowMs)],
    ['Synced:', ago(report.SyncedAt, nowMs)],
  ];
  const resources = Resources.map(({ Kind, Count, Version, AcknowledgedAt }) => [Kind, String(Count), Version, ago(AcknowledgedAt, nowMs)]);
  const parts = [
    columnize(summary.map((row) => row.map(printable))),
    resources.length === 0 ? '' : columnize([['Resources', 'Count', 'Version', 'Last ACK'], ...resources]),
    problemsOf(report).map(printable).join('\n'),
  ];
  return parts.filter((part) => part !== '').join('\n\n');
}

export function fromNow(offsetMs: number): string {
  const duration = formatDuration(Math.round(Math.abs(offsetMs) / 1000) * 1000);
  return offsetMs > 0 ? `in ${duration}` : `${duration} ago`;
}

function problemsOf(report: ProxyReport): readonly string[] {
  return [
    ...(report.Error === '' ? [] : [`Error: ${report.Error}`]),
    ...report.Rejections.flatMap(({ Kind, Names, Detail, Causes }) => [
      `Rejected ${Kind} ${Names.join(', ')}: ${Detail}`,
      ...Causes.map((cause) => `  Likely cause: ${cause}`),
    ]),
    ...report.Warnings.map((warning) => `Warning: ${warning}`),
  ];
}

function nameOf({ ProxyID, Service }: ProxyReport): string {
  return ProxyID || Service;
}

function ago(time: string, nowMs: number): string {
  return time === '' ? '-' : fromNow(Math.min(0, Date.parse(time) - nowMs));
}
