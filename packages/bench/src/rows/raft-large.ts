import { until } from '@lictor/test-kit';
import type { Row } from '../row.ts';
import type { BenchAgent, Gauge } from '../targets/agent.ts';
import { BenchCluster } from '../targets/cluster.ts';
import { costRow } from './define.ts';
import { putKeys } from './keys.ts';

const KEYS = 100_000;
const LIST = '/v1/kv/bench/?recurse';
const ANSWER_MS = 30_000;
const LISTS = 5;

/** Measurements of how large responses delay other requests. */
export const raftLargeRows: readonly Row[] = [
  costRow(`raft GET of ${KEYS.toLocaleString('en')} keys via follower`, 'ms', { ratio: 1 }, async (target, scope) =>
    listMs(await BenchCluster.start(target, scope), scope.sized(KEYS)),
  ),
  {
    name: `raft longest loop delay of leader and follower, GET of ${KEYS.toLocaleString('en')} keys via follower`,
    unit: 'ms',
    better: 'less',
    goal: { atMost: 50 },
    peer: 'none',
    measure: async (target, scope) => loopDelayMs(await BenchCluster.start(target, scope), scope.sized(KEYS)),
  },
];

async function listMs(cluster: BenchCluster, keys: number): Promise<number> {
  const follower = await fill(cluster, keys);
  const startedMs = performance.now();
  for (let count = 0; count < LISTS; count++) await list(follower);
  return (performance.now() - startedMs) / LISTS;
}

async function loopDelayMs(cluster: BenchCluster, keys: number): Promise<number> {
  const follower = await fill(cluster, keys);
  const leader = await cluster.ready();
  await Promise.all([newReport(leader), newReport(follower)]);
  for (let count = 0; count < LISTS; count++) await list(follower);
  const reports = await Promise.all([newReport(leader), newReport(follower)]);
  return Math.max(...reports.map((gauges) => gauges.find(({ Name }) => Name.endsWith('event_loop_delay.max'))?.Value ?? Number.NaN));
}

async function fill(cluster: BenchCluster, keys: number): Promise<BenchAgent> {
  const { port } = await cluster.ready();
  await putKeys(port, keys);
  const follower = await cluster.follower();
  await list(follower);
  return follower;
}

async function list(server: BenchAgent): Promise<void> {
  if ((await server.get(LIST, ANSWER_MS)) === undefined) throw new Error('no list');
}

/** Waits for the agent's next event-loop metrics, which it publishes every ten seconds for the interval just ended. */
async function newReport(server: BenchAgent): Promise<Gauge[]> {
  const before = JSON.stringify(await server.loopDelays());
  return until(async () => {
    const now = await server.loopDelays();
    return now.length > 0 && JSON.stringify(now) !== before && now;
  }, 'a new report');
}
