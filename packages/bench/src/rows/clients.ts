import { until } from '@lictor/test-kit';
import { httpCall, httpLoad } from '../load/http-load.ts';
import type { Row } from '../row.ts';
import { BenchPair } from '../targets/cluster.ts';
import { registerInstances, TEN_INSTANCES } from './instances.ts';

const IDLE_MS = 20_000;

/** Measurements of client agents. */
export const clientRows: readonly Row[] = [
  {
    name: 'client agent: cached health of a service with 10 instances, 32 connections',
    unit: 'req/s',
    better: 'more',
    goal: { ratio: 2 },
    start: async (target, scope) => {
      const { server, client } = await BenchPair.start(target, scope);
      await registerInstances(server.port, TEN_INSTANCES);
      return httpLoad(client.port, [httpCall('GET', '/v1/health/service/svc-0?cached', 'check-9')], { callers: 32, program: client });
    },
  },
  {
    name: 'client agent: kill -9 until its node is critical in the catalog',
    unit: 's',
    better: 'less',
    goal: { ratio: 1 },
    measure: async (target, scope) => {
      const pair = await BenchPair.start(target, scope);
      await pair.client.kill();
      const startMs = performance.now();
      await until(async () => (await pair.health()) === 'critical', 'the node is critical');
      return (performance.now() - startMs) / 1000;
    },
  },
  {
    name: 'client agent: memory, idle for 20 s',
    unit: 'MiB',
    better: 'less',
    goal: { atMost: 90 },
    measure: async (target, scope) => {
      const { client } = await BenchPair.start(target, scope);
      await scope.pause(IDLE_MS);
      return client.rssMib();
    },
  },
];
