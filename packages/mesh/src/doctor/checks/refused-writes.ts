import { type CheckRun, countOf } from '../check-run.ts';
import type { Facts } from '../facts.ts';

/** Names the writes that the servers refuse for the agent that runs the checks, and counts them for the other agents. */
export function findRefusedWrites(facts: Facts, checkRun: CheckRun): void {
  for (const { node, vitals, refusals } of checkRun.readAnswers(facts.survey)) {
    for (const { item, message } of refusals ?? []) {
      const remedy = 'Fix the cause, or deregister the item. The agent retries automatically.';
      checkRun.add('warning', node, `The servers refuse to update ${item} in the catalog: ${message}`, remedy);
    }
    const { refusedWrites = 0 } = vitals;
    if (refusals !== undefined || refusedWrites === 0) continue;
    checkRun.add(
      'warning',
      node,
      `The servers refuse ${countOf(refusedWrites, 'write')} of the agent, so the catalog differs from what is registered with it.`,
      'To see which, run `lictor doctor` on that node with `agent:read`, or search its log for "refused by the servers".',
    );
  }
}
