import { type Check, countOf } from '../examination.ts';

const LOG = 'Its log has the error after "failed to sync remote state".';
const TOKEN_REMEDY =
  'Give it a token with `node:write` for its node by `lictor acl set-agent-token agent`, and its services tokens with `service:write`.';

export const checkSync: Check = (facts, examination) => {
  const answers = examination.readAnswers(facts.survey);
  const hasLeader = 'value' in facts.leader && facts.leader.value !== '';
  for (const { node, vitals } of answers) {
    const { syncError, deniedWrites } = vitals;
    if (deniedWrites > 0) {
      const problem = `ACLs deny ${countOf(deniedWrites, 'write')} of the agent, so the catalog differs from what is registered with it.`;
      examination.add('warning', node, problem, `${TOKEN_REMEDY} Its log names each write as "blocked by ACLs".`);
    }
    // Without a leader every agent fails, and the check of the quorum has the one cause.
    if (syncError === '' || !hasLeader) continue;
    const remedy =
      syncError === 'permission-denied'
        ? TOKEN_REMEDY
        : 'Check that it reaches the RPC port of the servers, and that its node name is unique.';
    examination.add(
      'warning',
      node,
      `Its last sync failed (${syncError}), so the catalog misses changes of its services and checks.`,
      `${remedy} ${LOG}`,
    );
  }
  if (!hasLeader) examination.leaveUnchecked('no agent can sync without a leader');
  return `the last sync of ${countOf(answers.length, 'agent')} has succeeded`;
};
