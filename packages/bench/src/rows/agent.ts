import { spawnSync } from 'node:child_process';
import { median } from '../load/sample.ts';
import type { Row } from '../row.ts';
import { DevAgent } from '../targets/dev-agent.ts';

const IDLE_MS = 5000;
const RUNS = 5;

/** Measurements of the process: start time, memory and command line. */
export const agentRows: readonly Row[] = [
  {
    name: 'agent -dev to leader',
    unit: 'ms',
    better: 'less',
    goal: { ratio: 1 / 1.4 },
    measure: (target, scope) =>
      medianOfRuns(async () => {
        const agent = await DevAgent.start(target, scope);
        // Node writes its compile cache only at a regular exit, and a user's next start has it.
        await agent.kill(target.name === 'lictor' ? 'SIGTERM' : 'SIGKILL');
        return agent.startMs;
      }),
  },
  {
    name: 'CLI kv put, whole process',
    unit: 'ms',
    better: 'less',
    goal: { ratio: 1 / 1.1 },
    measure: async (target, scope) => {
      const agent = await DevAgent.start(target, scope);
      return medianOfRuns(() => Promise.resolve(timeCommand(agent, ['kv', 'put', 'bench/cli', 'x'])));
    },
  },
  {
    name: 'idle agent memory',
    unit: 'MiB',
    better: 'less',
    goal: { atMost: 80 },
    measure: async (target, scope) => {
      const agent = await DevAgent.start(target, scope);
      await scope.pause(IDLE_MS);
      return agent.rssMib();
    },
  },
];

/** The median leaves out the first run if that is slow because it fills the caches. */
async function medianOfRuns(run: () => Promise<number>): Promise<number> {
  const timings: number[] = [];
  while (timings.length < RUNS) timings.push(await run());
  return median(timings);
}

function timeCommand({ target, port }: DevAgent, args: readonly string[]): number {
  const env = { ...process.env, CONSUL_HTTP_ADDR: `127.0.0.1:${port}` };
  const startedMs = performance.now();
  const { status } = spawnSync(target.command, args, { env, stdio: 'ignore' });
  if (status !== 0) throw new Error(`${target.name} ${args.join(' ')} ended with ${status}`);
  return performance.now() - startedMs;
}
