import { Buffer } from 'node:buffer';
import { escapeUnprintable, printable } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { PRODUCTION_RULES } from '@lictor/config/internal';
import {
  diagnose,
  CheckRun,
  factOf,
  KUBERNETES_PROBLEMS,
  KUBERNETES_RECORDS,
  memberFactOf,
  readAuthorities,
  withKubernetesRemedies,
} from '@lictor/mesh/internal';
import { findSignerFault, parseCertificate } from '@lictor/pki/internal';
import { decode, type DoctorCheck, type DoctorFinding, type DoctorReport, schema } from '@lictor/protocol/internal';
import { ApiError, type LictorClient } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, describeError, EXIT, limitArguments, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag, formatFlag, listFlag, stringFlag } from '../../framework/flags.ts';
import { print } from '../../framework/io.ts';

/** The severities that fail the command, by the value of -fail-on. */
const FAILING: ReadonlyMap<string, readonly DoctorFinding['Severity'][]> = new Map([
  ['critical', ['critical']],
  ['warning', ['critical', 'warning']],
  ['info', ['critical', 'warning', 'info']],
]);

const UNAVAILABLE = { missing: 'this agent runs an earlier version: ask a newer one with -http-addr' };

const { integer, list, object, oneOf, string } = schema;
const finding = object({ Severity: oneOf('warning', 'critical', 'info'), Subject: string(), Problem: string(), Remedy: string() });
const recordedCheck = object({ Findings: list(finding), Omitted: integer() }, { ignoresUnknownKeys: true });
/** The doctor is needed most when there is no leader. */
const STALE = { consistency: 'stale' } as const;

const INDENT = '    ';

export const command = defineApiCommand({
  usage: `
Usage: {program} doctor [options]

  Checks the agent's datacenter: quorum, gossip, clocks, disks, memory,
  versions, certificates, sync, sidecars, upstreams, entries and snapshots.
  On Kubernetes it also checks pods, resources and routes. Each finding comes
  with its remedy. The command changes nothing. See docs/reference/doctor.md.

  The exit code is 2 for a finding of the severity in -fail-on or a higher one,
  else 3 if a check could not be completed, and else 0. It is 1 if the agent
  cannot be asked.
`,
  flags: {
    format: formatFlag,
    'fail-on': stringFlag(
      'The lowest severity that gives exit code 2: info, warning or critical. Default: warning.',
      'warning',
      'severity',
    ),
    production: booleanFlag('Also report the insecure or fragile settings of all agents. See docs/production.md.'),
    skip: listFlag(
      'Leave this check, or this rule of -production, out of the output and the exit code. May be given several times.',
      'check',
    ),
  },
  run: async ({ flags, args, io, client }) => {
    const failing = FAILING.get(flags['fail-on']);
    limitArguments(args, 0);
    if (flags.format !== 'pretty' && flags.format !== 'json') throw new CommandFailure(`Unknown format: ${flags.format}`);
    if (failing === undefined) throw new CommandFailure(`Unknown severity: ${flags['fail-on']}. Use info, warning or critical.`);
    const rules = flags.production ? PRODUCTION_RULES.map(({ name }) => name) : [];
    const fetched = await withErrorPrefix('Error checking the cluster', () =>
      flags.production ? fetchProductionReport(client(), flags.skip) : fetchReport(client()),
    );
    const report = without(flags.skip, fetched, rules);
    print(io, flags.format === 'json' ? escapeUnprintable(JSON.stringify(report, undefined, '    ')) : renderReport(report));
    return exitCodeOf(report.Checks, failing);
  },
});

/** An earlier agent ignores the parameters, and its report must not pass for one that has the check. */
async function fetchProductionReport(client: LictorClient, skip: readonly string[]): Promise<DoctorReport> {
  const report = await fetchReport(client, { production: 'true', skip });
  if (report.Checks.some(({ ID }) => ID === 'production')) return report;
  const checkRun = new CheckRun();
  checkRun.leaveUnchecked(UNAVAILABLE.missing);
  return { ...report, Checks: [...report.Checks, checkRun.conclude('production', '')] };
}

async function fetchReport(
  client: LictorClient,
  parameters: Readonly<Record<string, string | readonly string[]>> = {},
): Promise<DoctorReport> {
  try {
    const { value } = await client.http.query<DoctorReport>('/v1/agent/lictor/doctor', { parameters });
    return await withKubernetesChecks(value, client);
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return diagnoseOlderAgent(client);
    throw error;
  }
}

function without(skipped: readonly string[], report: DoctorReport, rules: readonly string[]): DoctorReport {
  const known = [...report.Checks.map(({ ID }) => ID), ...rules];
  const unknown = skipped.find((id) => !known.includes(id) && !Object.hasOwn(KUBERNETES_PROBLEMS.checks, id));
  if (unknown !== undefined) throw new CommandFailure(`Unknown check: ${unknown}. The checks are ${known.join(', ')}.`);
  return { ...report, Checks: report.Checks.filter(({ ID }) => !skipped.includes(ID)) };
}

function exitCodeOf(checks: readonly DoctorCheck[], failing: readonly DoctorFinding['Severity'][]): number {
  if (checks.some(({ Findings }) => Findings.some(({ Severity }) => failing.includes(Severity)))) return EXIT.other;
  return checks.some(({ Unchecked }) => Unchecked.length > 0) ? EXIT.incomplete : EXIT.ok;
}

/** Runs the checks in this process, on the facts that an agent without the endpoint can give: the quorum, failed members and the mesh's CA. */
async function diagnoseOlderAgent(client: LictorClient): Promise<DoctorReport> {
  const readRoots = async () => (await client.connect.caRoots(STALE)).value;
  const [self, leader, servers, members, authorities] = await Promise.all([
    client.agent.self().catch(() => undefined),
    factOf(client.status.leader()),
    factOf(client.operator.autopilotState(STALE).then(({ Servers }) => Object.values(Servers))),
    factOf(client.agent.members().then((all) => all.map(memberFactOf))),
    factOf(readAuthorities(readRoots(), parseCertificate, findSignerFault)),
  ]);
  return diagnose({
    datacenter: self?.Config.Datacenter ?? '',
    node: self?.Config.NodeName ?? 'the agent',
    nowMs: systemClock.now(),
    leader,
    servers,
    // An agent is always a member itself, so an empty list is one that ACLs have filtered.
    members: 'value' in members && members.value.length === 0 ? { missing: 'the token lacks node:read' } : members,
    authorities,
    survey: UNAVAILABLE,
    stoppedProxies: UNAVAILABLE,
    deniedUpstreams: UNAVAILABLE,
    unusedEntries: UNAVAILABLE,
    invalidRows: UNAVAILABLE,
    replications: UNAVAILABLE,
    schedule: UNAVAILABLE,
  });
}

/** Adds what the controllers of Kubernetes have recorded. The report stays as it is when there is none, or the token may not read their keys. */
async function withKubernetesChecks(report: DoctorReport, { kv }: LictorClient): Promise<DoctorReport> {
  const { value: clusters } = await kv.keys(KUBERNETES_RECORDS, '/', STALE).catch(() => ({ value: [] }));
  if (clusters.length === 0) return report;
  const added = Object.entries(KUBERNETES_PROBLEMS.checks).map(async ([id, summary]) => {
    const checkRun = new CheckRun();
    try {
      const answers = await Promise.all(clusters.map((cluster) => kv.list(`${cluster}${KUBERNETES_PROBLEMS.folder}/${id}`, STALE)));
      for (const { Value } of answers.flatMap(({ value }) => value)) {
        const { Findings: items, Omitted } = decode(recordedCheck, JSON.parse(Buffer.from(Value).toString()));
        for (const { Severity, Subject, Problem, Remedy } of checkRun.readExcerpt({ value: { items, total: items.length + Omitted } }))
          checkRun.add(Severity, Subject, Problem, Remedy);
      }
    } catch (error) {
      checkRun.leaveUnchecked(describeError(error));
    }
    return checkRun.conclude(id, summary);
  });
  return { ...report, Checks: [...report.Checks.map(withKubernetesRemedies), ...(await Promise.all(added))] };
}

/** One line for each check, with its findings below it. Names and errors come from all over the cluster, so they cannot control the terminal. */
function renderReport({ Datacenter, Node, Checks }: DoctorReport): string {
  const width = Math.max(...Checks.map(({ ID }) => ID.length));
  const title = Datacenter === '' ? [] : [`Datacenter ${Datacenter}, as ${Node} sees it`, ''];
  return [...title, ...Checks.flatMap((check) => renderCheck(check, width)), '', totalsOf(Checks)].map(printable).join('\n');
}

function renderCheck({ ID, Status, Summary, Findings, Omitted, Unchecked }: DoctorCheck, width: number): string[] {
  const outcome = Findings[0]?.Severity.toUpperCase() ?? (Status === 'passed' ? `ok: ${Summary}` : 'INCOMPLETE');
  const details = [
    ...Findings.flatMap(({ Severity, Subject, Problem, Remedy }) => [`[${Severity}] ${Subject}: ${Problem}`, `${INDENT}Remedy: ${Remedy}`]),
    ...(Omitted === 0 ? [] : [`and ${Omitted} more`]),
    ...Unchecked.map((reason) => `Not checked: ${reason}`),
  ];
  return [`${ID.padEnd(width)}  ${outcome}`, ...details.map((line) => INDENT + line)];
}

function totalsOf(checks: readonly DoctorCheck[]): string {
  const findings = checks.reduce((sum, { Findings, Omitted }) => sum + Findings.length + Omitted, 0);
  const incomplete = checks.filter(({ Unchecked }) => Unchecked.length > 0).length;
  const found = findings === 0 ? 'No findings.' : `${findings} ${findings === 1 ? 'finding' : 'findings'}.`;
  return incomplete === 0 ? found : `${found} ${incomplete} of ${checks.length} checks could not be completed.`;
}
