import { KUBERNETES_PROBLEMS } from '@lictor/mesh/internal';
import type { DoctorCheck, DoctorFinding, DoctorReport } from '@lictor/protocol/internal';
import { ApiError, type LictorClient } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { listFlag, stringFlag } from '../../framework/flag-types.ts';
import { print } from '../../framework/io.ts';
import { escapeUnprintable } from '../../text/printable.ts';
import { diagnoseEarlierAgent } from './earlier-agent.ts';
import { withKubernetesChecks } from './kubernetes.ts';
import { renderReport } from './render.ts';

/** The severities that fail the command, by the value of -fail-on. */
const FAILING: ReadonlyMap<string, readonly DoctorFinding['Severity'][]> = new Map([
  ['critical', ['critical']],
  ['warning', ['critical', 'warning']],
  ['info', ['critical', 'warning', 'info']],
]);

export const command = defineApiCommand({
  synopsis: 'Check the cluster, and say how to repair it',
  usage: `
Usage: {program} doctor [options]

  Checks the agent's datacenter: quorum, gossip, clocks, disks, memory,
  versions, certificates, sync, sidecars, upstreams, entries and snapshots.
  On Kubernetes it also checks pods, resources and routes. Each finding comes
  with its remedy. The command changes nothing.

  The exit code is 2 for a finding of the severity in -fail-on or a higher one,
  else 3 if a check could not be completed, and else 0. It is 1 if the agent
  cannot be asked.
`,
  flags: {
    format: stringFlag('Set the output format: pretty or json. Default: pretty.', 'pretty'),
    'fail-on': stringFlag(
      'The lowest severity that gives exit code 2: info, warning or critical. Default: warning.',
      'warning',
      'severity',
    ),
    skip: listFlag('Leave this check out of the output and the exit code. May be given several times.', 'check'),
  },
  run: async ({ flags, args, io, client }) => {
    const failing = FAILING.get(flags['fail-on']);
    if (args.length > 0) throw new CommandFailure(`Too many arguments (expected 0, got ${args.length})`);
    if (flags.format !== 'pretty' && flags.format !== 'json') throw new CommandFailure(`Unknown format: ${flags.format}`);
    if (failing === undefined) throw new CommandFailure(`Unknown severity: ${flags['fail-on']}. Use info, warning or critical.`);
    const report = without(flags.skip, await withErrorPrefix('Error checking the cluster', () => fetchReport(client())));
    print(io, flags.format === 'json' ? escapeUnprintable(JSON.stringify(report, undefined, '    ')) : renderReport(report));
    return exitCodeOf(report.Checks, failing);
  },
});

async function fetchReport(client: LictorClient): Promise<DoctorReport> {
  try {
    return await withKubernetesChecks(await client.agent.doctor(), client);
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return diagnoseEarlierAgent(client);
    throw error;
  }
}

function without(skipped: readonly string[], report: DoctorReport): DoctorReport {
  const known = report.Checks.map(({ ID }) => ID);
  const unknown = skipped.find((id) => !known.includes(id) && !Object.hasOwn(KUBERNETES_PROBLEMS.checks, id));
  if (unknown !== undefined) throw new CommandFailure(`Unknown check: ${unknown}. The checks are ${known.join(', ')}.`);
  return { ...report, Checks: report.Checks.filter(({ ID }) => !skipped.includes(ID)) };
}

function exitCodeOf(checks: readonly DoctorCheck[], failing: readonly DoctorFinding['Severity'][]): number {
  if (checks.some(({ Findings }) => Findings.some(({ Severity }) => failing.includes(Severity)))) return EXIT.other;
  return checks.some(({ Unchecked }) => Unchecked.length > 0) ? EXIT.incomplete : EXIT.ok;
}
