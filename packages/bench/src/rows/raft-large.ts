import { until } from '@lictor/test-kit';
import type { Row } from '../row.ts';
import { BenchCluster, type BenchServer } from '../targets/cluster.ts';
import { putKeys } from './keys.ts';

const KEYS = 100_000;
const LIST = '/v1/kv/bench/?recurse';
const ANSWER_MS = 30_000;
const LISTS = 5;

/** Measurements of how large responses delay other requests. */
export const raftLargeRows: readonly Row[] = [
  {
    name: `raft GET of ${KEYS.toLocaleString('en')} keys via follower`,
    unit: 'ms',
    better: 'less',
    goal: { ratio: 1 },
    measure: async (target, scope) => listMs(await BenchCluster.start(target, scope), scope.sized(KEYS)),
  },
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
  return Math.max(...reports.map(({ Gauges }) => Gauges.find(({ Name }) => Name.endsWith('event_loop_delay.max'))?.Value ?? Number.NaN));
}

async function fill(cluster: BenchCluster, keys: number): Promise<BenchServer> {
  const { port } = await cluster.ready();
  await putKeys(port, keys);
  const follower = await cluster.follower();
  await list(follower);
  return follower;
}

async function list(server: BenchServer): Promise<void> {
  if ((await server.get(LIST, ANSWER_MS)) === undefined) throw new Error('no list');
}

interface Report {
  readonly Gauges: readonly { readonly Name: string; readonly Value: number }[];
}

/** Waits for the agent's next event-loop metrics, which it publishes every ten seconds for the interval just ended. */
async function newReport(server: BenchServer): Promise<Report> {
  const read = (): Promise<string | undefined> => server.get('/v1/agent/metrics');
  const delaysOf = (text: string | undefined): string =>
    JSON.stringify(gaugesOf(text).filter(({ Name }) => Name.includes('event_loop_delay')));
  const before = delaysOf(await read());
  const text = await until(async () => {
    const now = await read();
    return now !== undefined && delaysOf(now) !== before ? now : undefined;
  }, 'a new report');
  return { Gauges: gaugesOf(text) };
}

function gaugesOf(text: string | undefined): Report['Gauges'] {
  return (JSON.parse(text ?? '{"Gauges":[]}') as Report).Gauges;
}
