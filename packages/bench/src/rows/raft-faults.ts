import { median } from '../load/sample.ts';
import type { Row } from '../row.ts';
import { BenchCluster, type BenchServer } from '../targets/cluster.ts';
import { VALUE } from './keys.ts';

const KILLS = 5;
const RETRY_MS = 50;

/** Measurements of three servers when one fails. */
export const raftFaultRows: readonly Row[] = [
  {
    name: 'raft kill -9 of the leader to next acknowledged write',
    unit: 'ms',
    better: 'less',
    goal: { atMost: 1500 },
    measure: async (target, scope) => failoverMs(await BenchCluster.start(target, scope)),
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
