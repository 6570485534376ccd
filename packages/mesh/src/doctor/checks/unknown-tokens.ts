import { type CheckRun, countOf, listOf } from '../check-run.ts';
import type { Facts } from '../facts.ts';

const REMEDY = 'Register each service or check again with a valid token. If the token comes from a file, replace it and reload the agent.';

/** Reports deleted and expired tokens that agents still hold, before a refused write makes the catalog wrong. */
export function findUnknownTokens(facts: Facts, checkRun: CheckRun): void {
  for (const { node, vitals, unknownTokenHolders: holders = [] } of checkRun.readAnswers(facts.survey)) {
    const { unknownTokens = 0, syncError } = vitals;
    // A denied sync has its own finding, which asks for new tokens too.
    if (syncError === 'permission-denied') continue;
    if (holders.length > 0) {
      checkRun.add('warning', node, `The token of ${listOf(holders)} does not exist, so its next use will fail.`, REMEDY);
    } else if (unknownTokens > 0) {
      const problem = `The agent holds ${countOf(unknownTokens, 'token')} that the servers do not know, whose next use will fail.`;
      checkRun.add('warning', node, problem, `To see which, run \`lictor doctor\` on that node with \`agent:read\`. ${REMEDY}`);
    }
  }
}
