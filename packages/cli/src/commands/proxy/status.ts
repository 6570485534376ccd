import { printable } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { formatDuration, type ProxyReport } from '@lictor/protocol/internal';
import type { NodeProxyStatus, ProxyStatus } from '@lictor/proxy/internal';
import { CommandFailure, defineApiCommand, describeError, EXIT, limitArguments, withErrorPrefix } from '../../framework/command.ts';
import { formatFlag, stringFlag } from '../../framework/flags.ts';
import { hiddenOf } from '../../framework/hidden.ts';
import { type Io, print, printError } from '../../framework/io.ts';
import { columnize } from '../../text/columns.ts';
import { readProxyStatus } from './admin.ts';

export const command = defineApiCommand({
  usage: `
Usage: {program} proxy status [options] [PROXY_ID | SERVICE]

  Lists the proxies of an agent: whether each has its newest configuration, and
  what it has rejected. With an argument it shows the versions of one proxy, or
  of those of one service.

      $ {program} proxy status web

  With -admin-addr it asks a built-in sidecar on this machine for its identity,
  protocol and key exchange groups, the time since its configuration changed,
  the targets of its upstreams, and its callers without TLS. A node proxy lists
  its proxies, or shows the one whose ID is given.

      $ {program} connect proxy -sidecar-for web -admin-addr :19000 &
      $ {program} proxy status -admin-addr :19000

  The exit status is 0 when all proxies shown are current or ready, 2 when one is
  not, and 1 when there is no answer.

  See docs/reference/xds.md.
`,
  flags: {
    'admin-addr': stringFlag('Ask the sidecar whose admin endpoint is at this host:port.', '', 'address'),
    format: formatFlag,
  },
  run: async ({ flags: { 'admin-addr': address, format }, args, io, client }) => {
    limitArguments(args, 1);
    if (format !== 'pretty' && format !== 'json') throw new CommandFailure(`Unknown format: ${format}`);
    if (address === '') {
      const { value, meta } = await withErrorPrefix('Error asking the agent', () =>
        client().http.list<ProxyReport>('/v1/agent/lictor/proxies'),
      );
      if (args.length === 0 && hiddenOf(meta) === 'all')
        throw new CommandFailure('The ACL token may see no proxy: it needs service:write.');
      if (args.length === 0 && hiddenOf(meta) === 'some')
        printError(io, 'WARNING: Proxies for which the ACL token lacks service:write are left out.');
      return showReports(value, args[0], format, io);
    }
    const status = await readProxyStatus(address, args[0] ?? '').catch((error: unknown) => {
      const cause = error instanceof Error ? (error.cause ?? error) : error;
      throw new CommandFailure(`Error asking the sidecar at ${address}: ${describeError(cause)}`, EXIT.failure, { cause });
    });
    if ('Proxies' in status) {
      print(io, format === 'json' ? JSON.stringify(status, null, 2) : formatNodeStatus(status));
      return [status, ...status.Proxies].every((each) => each.State === 'ready' && each.Error === '') ? EXIT.ok : EXIT.other;
    }
    print(io, format === 'json' ? JSON.stringify(status, null, 2) : formatStatus(status, systemClock.now()));
    return status.State === 'ready' ? EXIT.ok : EXIT.other;
  },
});

export function formatStatus(status: ProxyStatus, nowMs: number): string {
  const { Upstreams, PlaintextCallers } = status;
  const targets = Upstreams.flatMap(({ Name, Protocol, Targets }) =>
    Targets.map(({ ID, Endpoints, Ejected, Active }) => [Name, Protocol, ID, Endpoints, Ejected, Active].map(String)),
  );
  const errors = Upstreams.filter((upstream) => upstream.Error !== '').map((upstream) => [upstream.Name, upstream.Error]);
  const callers = PlaintextCallers.map(({ Host, Connections, LastSeen }) => [
    Host,
    String(Connections),
    fromNow(Date.parse(LastSeen) - nowMs),
  ]);
  const { Listeners = [], Problems = [] } = status.Gateway ?? {};
  const listeners = Listeners.map((each) => [each.Name, each.Address, String(each.Connections), each.Error || 'open']);
  const tables = [
    [['Listener', 'Address', 'Connections', 'State'], ...listeners],
    [['Problem'], ...Problems.map((problem) => [problem])],
    [['Upstream', 'Protocol', 'Target', 'Endpoints', 'Ejected', 'Active'], ...targets],
    [['Upstream', 'Error'], ...errors],
    [['Plaintext caller', 'Connections', 'Last seen'], ...callers],
  ];
  return [summary(status, nowMs), ...tables.filter((rows) => rows.length > 1)].map((rows) => columnize(rows)).join('\n\n');
}

function showReports(all: readonly ProxyReport[], name: string | undefined, format: 'pretty' | 'json', io: Io): number {
  const reports = all.filter(({ ProxyID, Service }) => name === undefined || name === ProxyID || name === Service);
  if (name !== undefined && reports.length === 0)
    throw new CommandFailure(`This agent has no proxy "${name}", or the token lacks service:write for its service.`);
  const nowMs = systemClock.now();
  if (format === 'json') print(io, JSON.stringify(reports, null, 2));
  else print(io, name === undefined ? formatReports(reports, nowMs) : reports.map((report) => formatReport(report, nowMs)).join('\n\n'));
  return reports.every(({ State }) => State === 'current') ? EXIT.ok : EXIT.other;
}

function formatNodeStatus({ State, Error: error, Proxies, Left }: NodeProxyStatus): string {
  const proxies = Proxies.map((each) => [each.ID, each.Service, each.State, String(each.Failures), each.Error || '-']);
  const tables = [
    [['Proxy', 'Service', 'State', 'Failures', 'Error'], ...proxies],
    [['Left to another proxy', 'Reason'], ...Left.map(({ ID, Reason }) => [ID, Reason])],
  ];
  const head = [['State:', State], ...(error === '' ? [] : [['Error:', error]])];
  return [head, ...tables.filter((rows) => rows.length > 1)].map((rows) => columnize(rows.map((row) => row.map(printable)))).join('\n\n');
}

function summary(status: ProxyStatus, nowMs: number): string[][] {
  const { State, Identity, SnapshotAgeMs, Audit } = status;
  if (Identity === null) return [['State:', `${State} (no certificate yet)`]];
  return [
    ['State:', State],
    ['Service:', status.Service],
    status.Gateway === undefined ? ['Protocol:', status.Protocol] : ['Kind:', status.Gateway.Kind],
    ['Identity:', Identity.URI],
    ['Expires:', `${Identity.ValidBefore} (${fromNow(Date.parse(Identity.ValidBefore) - nowMs)})`],
    ['Roots:', Identity.Roots.join(', ')],
    ['Mutual TLS:', status.MutualTLSMode],
    ...(Audit === undefined ? [] : [...Audit.Warnings.map((warning) => ['Audit:', warning]), ['Audited calls:', String(Audit.Calls)]]),
    ['Key exchange:', status.KeyExchangeGroups.map((group) => (group.includes('MLKEM') ? `${group} (post-quantum)` : group)).join(', ')],
    ['Snapshot:', SnapshotAgeMs === null ? 'none from this agent: TCP only' : `changed ${fromNow(-SnapshotAgeMs)}`],
  ];
}

/** Formats a table with one line for each proxy, followed by their errors, rejections and warnings. */
function formatReports(reports: readonly ProxyReport[], nowMs: number): string {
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
function formatReport(report: ProxyReport, nowMs: number): string {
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

function fromNow(offsetMs: number): string {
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
