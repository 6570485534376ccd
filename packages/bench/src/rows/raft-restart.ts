import { seededRandom } from '@lictor/base';
import { until } from '@lictor/test-kit';
import { type HttpCall, httpCall } from '../load/http-load.ts';
import { sendAll } from '../load/send-all.ts';
import type { Row } from '../row.ts';
import { BenchCluster } from '../targets/cluster.ts';
import { shareMeasurement } from './shared-measurement.ts';

const STATE_BYTES = 2 ** 30;
const VALUE_BYTES = 50_000;
const VALUES = Math.ceil(STATE_BYTES / VALUE_BYTES);
const WAIT_MS = 300_000;
const CONNECTIONS = 16;
/** Retries for requests that are lost when the leader changes while the state is filled. */
const REPEATS = 10 * CONNECTIONS;
const DISTINCT_VALUES = 64;

interface Restart {
  readonly elapsedMs: number;
  readonly rssMib: number;
}

const read = shareMeasurement(async (target, scope) => restart(await BenchCluster.start(target, scope), scope.sized(VALUES)));

/** Measurements of a cluster that is killed and started again with 1 GB of values. They take minutes and run only with `--only="1 GB"`. */
export const raftRestartRows: readonly Row[] = [
  {
    name: 'raft restart with a state of 1 GB: to a value read',
    unit: 'ms',
    better: 'less',
    rounds: 1,
    goal: { atMost: 60_000 },
    measure: read(({ elapsedMs }) => elapsedMs),
  },
  {
    name: 'raft restart with a state of 1 GB: memory of a server',
    unit: 'MiB',
    better: 'less',
    rounds: 1,
    goal: { atMost: 4096 },
    measure: read(({ rssMib }) => rssMib),
  },
];

async function restart(cluster: BenchCluster, count: number): Promise<Restart> {
  const { port } = await cluster.ready();
  const values = createValues();
  const callOf = (key: number): HttpCall => httpCall('PUT', `/v1/kv/big/${key}`, 'true', { body: values[key % values.length] ?? '' });
  await sendAll(port, count, callOf, { connections: CONNECTIONS, repeats: REPEATS });
  const last = `/v1/kv/big/${count - 1}?stale`;
  await everywhere(cluster, last);
  await Promise.all(cluster.servers.map((one) => one.kill()));
  const startedMs = performance.now();
  for (const one of cluster.servers) one.start();
  await everywhere(cluster, last);
  return { elapsedMs: performance.now() - startedMs, rssMib: Math.max(...cluster.servers.map((one) => one.rssMib())) };
}

/** Waits until every server returns the last value from its own state. */
async function everywhere(cluster: BenchCluster, path: string): Promise<void> {
  await Promise.all(cluster.servers.map((server) => until(() => server.get(path), 'the last value', { timeoutMs: WAIT_MS })));
}

/** Creates texts that do not compress well, so that a compressing disk has no advantage. */
function createValues(): readonly string[] {
  const random = seededRandom(1);
  return Array.from({ length: DISTINCT_VALUES }, () => Buffer.from(random.bytes((VALUE_BYTES * 3) / 4)).toString('base64'));
}
