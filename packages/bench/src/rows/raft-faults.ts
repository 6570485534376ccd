import { seededRandom } from '@lictor/base';
import { median, until } from '@lictor/test-kit';
import { type HttpCall, httpCall } from '../load/http-load.ts';
import { sendAll } from '../load/send-all.ts';
import type { Row } from '../row.ts';
import type { BenchAgent } from '../targets/agent.ts';
import { BenchCluster } from '../targets/cluster.ts';
import type { Scope } from '../targets/scope.ts';
import type { Target } from '../targets/target.ts';
import { costRow, sharedRows } from './define.ts';
import { VALUE } from './keys.ts';

const KILLS = 5;
const RETRY_MS = 50;

const STATE_BYTES = 2 ** 30;
const VALUE_BYTES = 50_000;
const VALUES = Math.ceil(STATE_BYTES / VALUE_BYTES);
const WAIT_MS = 300_000;
const CONNECTIONS = 16;
/** Retries for requests that are lost when the leader changes while the state is filled. */
const REPEATS = 10 * CONNECTIONS;
const DISTINCT_VALUES = 64;

/** Measurements of a cluster that is killed and started again with 1 GB of values. They take minutes and run only with `--only="1 GB"`. */
export const raftRestartRows: readonly Row[] = sharedRows('raft restart with a state of 1 GB:', { rounds: 1 }, restart, [
  ['to a value read', 'ms', ({ elapsedMs }) => elapsedMs, { atMost: 60_000 }],
  ['memory of a server', 'MiB', ({ rssMib }) => rssMib, { atMost: 4096 }],
]);

/** Measurements of three servers when one fails. */
export const raftFaultRows: readonly Row[] = [
  costRow('raft kill -9 of the leader to next acknowledged write', 'ms', { atMost: 1500 }, failoverMs),
];

async function restart(target: Target, scope: Scope) {
  const cluster = await BenchCluster.start(target, scope);
  const count = scope.sized(VALUES);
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

/** Returns the median time of five failovers until a write succeeds at one of the remaining servers. */
async function failoverMs(target: Target, scope: Scope): Promise<number> {
  const cluster = await BenchCluster.start(target, scope);
  const timings: number[] = [];
  for (let kill = 0; kill < KILLS; kill++) {
    const leader = await cluster.ready();
    const survivors = cluster.servers.filter((server) => server !== leader);
    const killedMs = performance.now();
    await leader.kill();
    await Promise.any(survivors.map((server) => firstWrite(server, `/v1/kv/bench/after/${kill}`)));
    timings.push(performance.now() - killedMs);
    leader.start();
    await cluster.ready();
  }
  return median(timings);
}

/** Sends writes at short intervals without waiting for earlier ones, because servers hold writes while there is no leader. */
async function firstWrite(server: BenchAgent, path: string): Promise<void> {
  const written = Promise.withResolvers<void>();
  const attempt = async (): Promise<void> => {
    if (await server.put(path, VALUE, 10_000)) written.resolve();
  };
  const timer = setInterval(() => void attempt(), RETRY_MS);
  await written.promise;
  clearInterval(timer);
}
