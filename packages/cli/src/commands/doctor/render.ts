import type { DoctorCheck, DoctorReport } from '@lictor/protocol/internal';
import { printable } from '../../text/printable.ts';

const INDENT = '    ';

/** One line for each check, with its findings below it. Names and errors come from all over the cluster, so they cannot control the terminal. */
export function renderReport({ Datacenter, Node, Checks }: DoctorReport): string {
  const width = Math.max(...Checks.map(({ ID }) => ID.length));
  const title = Datacenter === '' ? [] : [`Datacenter ${Datacenter}, as ${Node} sees it`, ''];
  return [...title, ...Checks.flatMap((check) => renderCheck(check, width)), '', totalsOf(Checks)].map(printable).join('\n');
}

function renderCheck({ ID, Status, Summary, Findings, Omitted, Unchecked }: DoctorCheck, width: number): string[] {
  const verdict = Findings[0]?.Severity.toUpperCase() ?? (Status === 'passed' ? `ok: ${Summary}` : 'INCOMPLETE');
  const details = [
    ...Findings.flatMap(({ Severity, Subject, Problem, Remedy }) => [`[${Severity}] ${Subject}: ${Problem}`, `${INDENT}Remedy: ${Remedy}`]),
    ...(Omitted === 0 ? [] : [`and ${Omitted} more`]),
    ...Unchecked.map((reason) => `Not checked: ${reason}`),
  ];
  return [`${ID.padEnd(width)}  ${verdict}`, ...details.map((line) => INDENT + line)];
}

function totalsOf(checks: readonly DoctorCheck[]): string {
  const findings = checks.reduce((sum, { Findings, Omitted }) => sum + Findings.length + Omitted, 0);
  const incomplete = checks.filter(({ Unchecked }) => Unchecked.length > 0).length;
  const found = findings === 0 ? 'No findings.' : `${findings} ${findings === 1 ? 'finding' : 'findings'}.`;
  return incomplete === 0 ? found : `${found} ${incomplete} of ${checks.length} checks could not be completed.`;
}
