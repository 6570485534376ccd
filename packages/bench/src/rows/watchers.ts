import { median } from '@lictor/test-kit';
import type { Sample } from '../load/sample.ts';
import { Watchers } from '../load/watchers.ts';
import { type Row, summarize } from '../row.ts';
import { type BenchAgent, DevAgent } from '../targets/agent.ts';
import { startPair } from '../targets/cluster.ts';
import type { Scope } from '../targets/scope.ts';
import type { Target } from '../targets/target.ts';
import { sharedRows } from './define.ts';
import { registerInstances, tagChange, TEN_INSTANCES } from './instances.ts';

const WATCHERS = 2000;
const WARM_UP_CHANGES = 3;
const CHANGES = 7;
/** How long the agent gets to send its next query to the server. */
const SETTLE_MS = 500;
const PATH = '/v1/health/service/svc-0?cached';
/** Makes the server count its queries. */
const TELEMETRY = 'telemetry { prometheus_retention_time = "600s" disable_hostname = true }';

interface Measured {
  /** Time from the write of a change to the response of the last watcher; the median. */
  readonly lastMs: number;
  /** The number of queries that the server received per change. */
  readonly queries: number;
  /** The client agent's resident memory for one watcher and its connection. */
  readonly kibEach: number;
}

/** Measurements of many programs on one node that watch the same service. Their agent sends one query to the servers for all of them. */
export const clientWatcherRows: readonly Row[] = sharedRows('client agent watchers: 2,000 blocking ?cached queries,', {}, measure, [
  ['the last is answered after', 'ms', ({ lastMs }) => lastMs, { ratio: 1 }],
  ['queries that the servers get for a change', 'queries', ({ queries }) => queries, { atMost: 1 }],
  ['memory of each on the client', 'KiB', ({ kibEach }) => kibEach, { ratio: 1 }],
]);

/** The time from the write of a change to the last response of many blocking queries. */
export const watcherRows: readonly Row[] = [
  {
    name: '2,000 watchers of one service woken, the last after',
    unit: 'ms',
    better: 'less',
    goal: { ratio: 3 },
    warmUpMs: 2000,
    start: async (target, scope) => {
      const agent = await DevAgent.start(target, scope);
      await registerInstances(agent.port, TEN_INSTANCES);
      const watchers = new Watchers(agent, '/v1/health/service/svc-0?passing');
      scope.defer(() => watchers.close());
      await watchers.open(scope.sized(WATCHERS));
      let changes = 0;
      return async (durationMs) => {
        const endMs = performance.now() + durationMs;
        const samples: Sample[] = [];
        do {
          const tag = `change-${++changes}`;
          await watchers.block(tag);
          samples.push(await watchers.wake(() => agent.api('PUT', '/v1/catalog/register', tagChange(tag))));
        } while (performance.now() < endMs);
        return summarize(samples);
      };
    },
  },
];

async function measure(target: Target, scope: Scope): Promise<Measured> {
  const { client, server } = await startPair(target, scope, TELEMETRY);
  const change = async (tag: string): Promise<void> => {
    if (!(await server.put('/v1/catalog/register', tagChange(tag), 10_000))) throw new Error('not registered');
  };
  await change('first');
  await client.get(PATH);
  const beforeMib = client.rssMib();
  const count = scope.sized(WATCHERS);
  const watchers = new Watchers(client, PATH);
  scope.defer(() => watchers.close());
  await watchers.open(count);
  const timings: number[] = [];
  const queries: number[] = [];
  let kibEach = 0;
  for (let round = 0; round < WARM_UP_CHANGES + CHANGES; round++) {
    const tag = `change-${round}`;
    await watchers.block(tag);
    // Memory is measured only in the first round, which shows the cost of a waiting query. Later growth depends on the rate of changes.
    if (round === 0) kibEach = ((client.rssMib() - beforeMib) * 1024) / count;
    const queriesBefore = await queriesOf(server);
    const { value } = await watchers.wake(() => change(tag));
    await scope.pause(SETTLE_MS);
    if (round < WARM_UP_CHANGES) continue;
    timings.push(value);
    queries.push((await queriesOf(server)) - queriesBefore);
  }
  return { lastMs: median(timings), queries: median(queries), kibEach };
}

/** Returns the number of queries since the server started. */
async function queriesOf(server: BenchAgent): Promise<number> {
  const text = (await server.get('/v1/agent/metrics?format=prometheus')) ?? '';
  const count = /^consul_rpc_query (\S+)$/m.exec(text)?.[1];
  if (count === undefined) throw new Error('the server does not count its queries');
  return Number(count);
}
