import { median } from '../load/sample.ts';
import { Watchers } from '../load/watchers.ts';
import type { Goal, Row } from '../row.ts';
import { BenchPair, type BenchServer } from '../targets/cluster.ts';
import type { Scope } from '../targets/scope.ts';
import type { Target } from '../targets/target.ts';
import { tagChange } from './instances.ts';
import { shareMeasurement } from './shared-measurement.ts';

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

const read = shareMeasurement(measure);

/** Measurements of many programs on one node that watch the same service. Their agent sends one query to the servers for all of them. */
export const clientWatcherRows: readonly Row[] = [
  row('the last is answered after', 'ms', { ratio: 1 }, ({ lastMs }) => lastMs),
  row('queries that the servers get for a change', 'queries', { atMost: 1 }, ({ queries }) => queries),
  row('memory of each on the client', 'KiB', { ratio: 1 }, ({ kibEach }) => kibEach),
];

function row(what: string, unit: string, goal: Goal, pick: (measured: Measured) => number): Row {
  const name = `client agent watchers: ${WATCHERS.toLocaleString('en')} blocking ?cached queries, ${what}`;
  return { name, unit, better: 'less', goal, measure: read(pick) };
}

async function measure(target: Target, scope: Scope): Promise<Measured> {
  const { client, server } = await BenchPair.start(target, scope, TELEMETRY);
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
async function queriesOf(server: BenchServer): Promise<number> {
  const text = (await server.get('/v1/agent/metrics?format=prometheus')) ?? '';
  const count = /^consul_rpc_query (\S+)$/m.exec(text)?.[1];
  if (count === undefined) throw new Error('the server does not count its queries');
  return Number(count);
}
