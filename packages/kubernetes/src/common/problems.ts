import { CheckRun, KUBERNETES_PROBLEMS } from '@lictor/mesh/internal';
import { keyOf, type ObjectName } from '../api/resources.ts';
import type { ControllerContext } from './context.ts';
import { Records } from './records.ts';
import { repeatRounds } from './rounds.ts';

const MAX_MESSAGE_LENGTH = 1024;

/** Why an object of Kubernetes has no effect, or not all of it. */
export interface ObjectProblem {
  readonly kind: string;
  readonly metadata: ObjectName;
  readonly message: string;
}

/** Keeps the problems of one part on the servers, as a check of `lictor doctor`, which then needs no access to Kubernetes. */
export function publishProblems(
  check: keyof typeof KUBERNETES_PROBLEMS.checks,
  findProblems: () => readonly ObjectProblem[],
  clusterId: string,
  context: ControllerContext,
): void {
  const records = new Records(KUBERNETES_PROBLEMS.folder, clusterId, context);
  const publish = async (): Promise<void> => {
    await records.refresh();
    const checkRun = new CheckRun();
    const problems = findProblems();
    for (const { kind, metadata, message } of problems) {
      const remedy = `Correct it. \`${describeCommandOf(kind, metadata)}\` has the details.`;
      checkRun.add('warning', `${kind} ${keyOf(metadata)}`, message.slice(0, MAX_MESSAGE_LENGTH), remedy);
    }
    await records.set(check, problems.length === 0 ? '' : JSON.stringify(checkRun.conclude(check, '')));
  };
  void repeatRounds(publish, 'cannot record the problems for the doctor', context);
}

export function describeCommandOf(kind: string, { namespace, name }: ObjectName): string {
  return `kubectl${namespace ? ` -n ${namespace}` : ''} describe ${kind.toLowerCase()} ${name}`;
}
