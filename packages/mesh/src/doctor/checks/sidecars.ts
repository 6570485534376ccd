import { type Check, shellWord } from '../examination.ts';

export const checkSidecars: Check = (facts, examination) => {
  for (const { node, id, check, output } of examination.readExcerpt(facts.stoppedProxies)) {
    examination.add(
      'warning',
      `${node}/${id}`,
      `The proxy is registered, and fails its check ${JSON.stringify(check)}${output === '' ? '.' : `: ${output}`}`,
      `Start the proxy on ${node}. If it is not needed any more, run \`lictor services deregister -id ${shellWord(id)}\` there.`,
    );
  }
  for (const { node, vitals } of examination.readAnswers(facts.survey)) {
    if (vitals.absentProxies === 0) continue;
    const problem = `Registered proxies that are not connected to the agent and have no check, so that they still get calls: ${vitals.absentProxies}.`;
    examination.add(
      'warning',
      node,
      problem,
      `Run \`lictor proxy status\` on ${node}, start those that are disconnected, and give each a TCP check.`,
    );
  }
  return 'no registered sidecar or gateway is down';
};
