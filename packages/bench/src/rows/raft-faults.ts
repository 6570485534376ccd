import { loadHttp, requestBytes } from '../load/http-load.ts';
import { sendAll } from '../load/send-all.ts';
import { median, type Row } from '../row.ts';
import { until } from '@lictor/test-kit';
import { type BenchCluster, type BenchServer, withCluster } from '../targets/cluster.ts';

const KILLS = 5;
const BEHIND_ENTRIES = 200_000;
const GOING_ON_CONNECTIONS = 8;
const RETRY_MS = 50;
const VALUE = 'x'.repeat(100);

/** Measurements of three servers when one fails. */
export const raftFaultRows: readonly Row[] = [
  {
    name: 'raft kill -9 of the leader to next acknowledged write',
    unit: 'ms',
    better: 'less',
    goal: { atMost: 1500 },
    measure: (target) => withCluster(target, failoverMs),
  },
  {
    name: `raft catch-up of a follower ${BEHIND_ENTRIES.toLocaleString('en')} entries behind`,
    unit: 'ms',
    better: 'less',
    goal: { atMost: 1000 },
    rounds: 1,
    measure: (target, { size }) => withCluster(target, (cluster) => catchUpMs(cluster, Math.ceil(BEHIND_ENTRIES * size))),
  },
];

/** Returns the median time of five failovers until a write succeeds at one of the remaining servers. */
async function failoverMs(cluster: BenchCluster): Promise<number> {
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
async function firstWrite(server: BenchServer, path: string): Promise<void> {
  const written = Promise.withResolvers<void>();
  const attempt = async (): Promise<void> => {
    if (await server.put(path, VALUE, 10_000)) written.resolve();
  };
  const timer = setInterval(() => void attempt(), RETRY_MS);
  await written.promise;
  clearInterval(timer);
}

/**
 * Returns the time from a follower's start until it has all missed writes, while further writes arrive. A stale read alone does not show
 * that, because a server that has not heard from a leader forwards it. The follower's own applied index must have passed those writes too.
 */
async function catchUpMs(cluster: BenchCluster, entries: number): Promise<number> {
  const follower = await cluster.follower();
  await follower.kill();
  const { port } = await cluster.ready();
  const load = { host: '127.0.0.1', port, request: (sequence: number) => requestBytes('PUT', `/v1/kv/bench/${sequence % 10_000}`, VALUE) };
  await sendAll({ ...load, connections: 256 }, entries);
  const leader = await cluster.ready();
  await leader.put('/v1/kv/bench/marker', VALUE);
  const missedIndex = await leader.appliedIndex();
  if (missedIndex < entries) throw new Error(`the leader has applied only ${missedIndex} entries`);
  let isBehind = true;
  const write = async (): Promise<void> => {
    while (isBehind) await loadHttp({ ...load, connections: GOING_ON_CONNECTIONS, durationMs: 500 });
  };
  const goesOn = write();
  const startedMs = performance.now();
  follower.start();
  try {
    await until(async () => (await follower.appliedIndex()) >= missedIndex, 'the follower has applied the missed entries');
    await until(() => follower.get('/v1/kv/bench/marker?stale'), 'the marker');
    return performance.now() - startedMs;
  } finally {
    isBehind = false;
    await goesOn;
  }
}
