import { type Check, listOf } from '../examination.ts';

/** The releases that answer no survey all have this number. */
const FIRST_VERSION = '0.1.0';

export const checkVersions: Check = (facts, examination) => {
  const survey = examination.read(facts.survey);
  if (survey === undefined) return '';
  const mute = [...survey.silent, ...survey.unknown];
  if (mute.length > 0) examination.leaveUnchecked(`no answer from ${listOf(mute)}`);
  const agents = [
    ...survey.answers.map(({ node, vitals: { version } }) => ({ node, version })),
    ...survey.earlier.map((node) => ({ node, version: FIRST_VERSION })),
  ];
  const byVersion = Map.groupBy(agents, ({ version }) => version);
  const [newest, ...older] = [...byVersion.keys()].sort((one, other) => other.localeCompare(one, 'en', { numeric: true }));
  for (const version of older) {
    const nodes = (byVersion.get(version) ?? []).map(({ node }) => node);
    const problem = `Version ${version} runs on ${listOf(nodes)}, and ${newest} elsewhere. New replicated features wait for the oldest server.`;
    examination.add('warning', 'cluster', problem, 'Finish the upgrade: first the servers, one at a time, and then the client agents.');
  }
  return `all agents run ${newest}`;
};
