import { type Check, countOf, listOf, shellWord } from '../examination.ts';

export const checkGossip: Check = (facts, examination) => {
  const members = examination.read(facts.members) ?? [];
  const { answers = [], earlier = [], silent = [], unknown = [] } = examination.read(facts.survey) ?? {};
  const silentNames = new Set(silent);
  for (const { name, address, status } of members) {
    if (status === 'failed') {
      const remedy = `Start its agent, or open that port for UDP and TCP. If the node is gone, run \`lictor force-leave -prune ${shellWord(name)}\`.`;
      examination.add('warning', name, `Gossip has declared the member at ${address} failed, so its services get no traffic.`, remedy);
    } else if (status === 'alive' && silentNames.has(name)) {
      const problem = `The member at ${address} counts as alive, but none of its datagrams reach ${facts.node}.`;
      examination.add(
        'warning',
        name,
        problem,
        'Open the gossip ports of both nodes for UDP in both directions, and check their `advertise_addr`.',
      );
    }
  }
  if (unknown.length > 0) examination.leaveUnchecked(`no answer from ${listOf(unknown)}`);
  return `${facts.node} reaches ${countOf(answers.length + earlier.length, 'member')}, and none has failed`;
};
