import { Buffer } from 'node:buffer';
import { Examination, KUBERNETES_PROBLEMS, KUBERNETES_RECORDS, withKubernetesRemedies } from '@lictor/mesh/internal';
import { decode, type DoctorReport, schema } from '@lictor/protocol/internal';
import type { LictorClient } from '@lictor/sdk';
import { describeError } from '../../framework/command.ts';

const { integer, list, object, oneOf, string } = schema;
const finding = object({ Severity: oneOf('warning', 'critical', 'info'), Subject: string(), Problem: string(), Remedy: string() });
const recordedCheck = object({ Findings: list(finding), Omitted: integer() }, { ignoresUnknownKeys: true });
/** The doctor is needed most when there is no leader. */
const STALE = { consistency: 'stale' } as const;

/** Adds what the controllers of Kubernetes have recorded. The report stays as it is when there is none, or the token may not read their keys. */
export async function withKubernetesChecks(report: DoctorReport, { kv }: LictorClient): Promise<DoctorReport> {
  const { value: clusters } = await kv.keys(KUBERNETES_RECORDS, '/', STALE).catch(() => ({ value: [] }));
  if (clusters.length === 0) return report;
  const added = Object.entries(KUBERNETES_PROBLEMS.checks).map(async ([id, summary]) => {
    const examination = new Examination();
    try {
      const answers = await Promise.all(clusters.map((cluster) => kv.list(`${cluster}${KUBERNETES_PROBLEMS.folder}/${id}`, STALE)));
      for (const { Value } of answers.flatMap(({ value }) => value)) {
        const { Findings: items, Omitted } = decode(recordedCheck, JSON.parse(Buffer.from(Value).toString()));
        for (const { Severity, Subject, Problem, Remedy } of examination.readExcerpt({ value: { items, total: items.length + Omitted } }))
          examination.add(Severity, Subject, Problem, Remedy);
      }
    } catch (error) {
      examination.leaveUnchecked(describeError(error));
    }
    return examination.conclude(id, summary);
  });
  return { ...report, Checks: [...report.Checks.map(withKubernetesRemedies), ...(await Promise.all(added))] };
}
