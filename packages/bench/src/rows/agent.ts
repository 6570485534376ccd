import { spawnSync } from 'node:child_process';
import { median, until } from '@lictor/test-kit';
import { httpCall, httpLoad } from '../load/http-load.ts';
import type { Row } from '../row.ts';
import { DevAgent } from '../targets/agent.ts';
import { clientHealthAt, startPair } from '../targets/cluster.ts';
import { costRow } from './define.ts';
import { registerInstances, TEN_INSTANCES } from './instances.ts';

const CLIENT_IDLE_MS = 20_000;

const IDLE_MS = 5000;
const RUNS = 5;

/** Measurements of the process: start time, memory and command line. */
export const agentRows: readonly Row[] = [
  costRow('agent -dev to leader', 'ms', { ratio: 1 / 1.4 }, (target, scope) =>
    medianOfRuns(async () => {
      const agent = await DevAgent.start(target, scope);
      // Node writes its compile cache only at a regular exit, and a user's next start has it.
      await agent.kill(target.name === 'lictor' ? 'SIGTERM' : 'SIGKILL');
      return agent.startMs;
    }),
  ),
  costRow('CLI kv put, whole process', 'ms', { ratio: 1 / 1.1 }, async (target, scope) => {
    const agent = await DevAgent.start(target, scope);
    return medianOfRuns(() => Promise.resolve(timeCommand(agent, ['kv', 'put', 'bench/cli', 'x'])));
  }),
  costRow('idle agent memory', 'MiB', { atMost: 80 }, async (target, scope) => {
    const agent = await DevAgent.start(target, scope);
    await scope.pause(IDLE_MS);
    return agent.rssMib();
  }),
];

/** Measurements of client agents. */
export const clientRows: readonly Row[] = [
  {
    name: 'client agent: cached health of a service with 10 instances, 32 connections',
    unit: 'req/s',
    better: 'more',
    goal: { ratio: 2 },
    start: async (target, scope) => {
      const { server, client } = await startPair(target, scope);
      await registerInstances(server.port, TEN_INSTANCES);
      return httpLoad(client.port, [httpCall('GET', '/v1/health/service/svc-0?cached', 'check-9')], { callers: 32, program: client });
    },
  },
  costRow('client agent: kill -9 until its node is critical in the catalog', 's', { ratio: 1 }, async (target, scope) => {
    const pair = await startPair(target, scope);
    await pair.client.kill();
    const startMs = performance.now();
    await until(async () => (await clientHealthAt(pair.server)) === 'critical', 'the node is critical');
    return (performance.now() - startMs) / 1000;
  }),
  costRow('client agent: memory, idle for 20 s', 'MiB', { atMost: 90 }, async (target, scope) => {
    const { client } = await startPair(target, scope);
    await scope.pause(CLIENT_IDLE_MS);
    return client.rssMib();
  }),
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
