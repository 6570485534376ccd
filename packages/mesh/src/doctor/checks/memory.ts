import { type Check, countOf, sizeOf } from '../examination.ts';

const LIMITS = {
  heap: { name: 'heap', remedy: 'Raise `--max-old-space-size` in `NODE_OPTIONS`' },
  process: { name: 'memory', remedy: 'Raise the memory limit of its container or service, or use a larger machine' },
} as const;

export const checkMemory: Check = (facts, examination) => {
  let servers = 0;
  for (const { node, isServer, vitals } of examination.readAnswers(facts.survey)) {
    if (isServer && vitals.server === undefined) examination.leaveUnchecked('servers of an earlier version do not report their memory');
    const memory = vitals.server?.memory ?? null;
    if (memory === null) continue;
    servers++;
    if (memory.level === 'enough') continue;
    const { name, remedy } = LIMITS[memory.kind];
    const harm = memory.level === 'full' ? 'Writes that add data are refused.' : 'Near the limit, writes that add data will be refused.';
    const problem = `It has little memory left: it uses ${sizeOf(memory.usedBytes)} of ${sizeOf(memory.limitBytes)} of ${name}. ${harm}`;
    examination.add(
      memory.level === 'full' ? 'critical' : 'warning',
      node,
      problem,
      `${remedy}, or delete keys and services that nothing needs.`,
    );
  }
  return `there is enough on ${countOf(servers, 'server')}`;
};
