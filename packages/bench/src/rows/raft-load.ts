import { type HttpCall, httpLoad } from '../load/http-load.ts';
import type { Row } from '../row.ts';
import { BenchCluster } from '../targets/cluster.ts';
import { getCall, putCalls, putKeys } from './keys.ts';

const METRICS_INTERVAL_MS = 10_000;

/** Measurements of requests per second to three servers that sync their disks, from one client process on the same machine. */
export const raftLoadRows: readonly Row[] = [
  loadRow('raft PUT via leader, 32 connections', 1.2, 'leader', 32, putCalls),
  loadRow('raft PUT via leader, 256 connections', 1.3, 'leader', 256, putCalls),
  loadRow('raft PUT via follower, 32 connections', 1.2, 'follower', 32, putCalls),
  loadRow('raft GET default via leader', 1.5, 'leader', 32, () => [getCall(0)]),
  loadRow('raft GET consistent via leader', 1.2, 'leader', 32, () => [getCall(0, '?consistent')]),
  loadRow('raft GET stale via leader', 1.5, 'leader', 32, () => [getCall(0, '?stale')]),
];

export const furtherRaftLoadRows: readonly Row[] = [
  loadRow('raft GET default via follower', 1, 'follower', 32, () => [getCall(0)]),
  {
    name: 'raft loop delay p99 of the leader under PUT, 256 connections',
    unit: 'ms',
    better: 'less',
    goal: { atMost: 50 },
    peer: 'none',
    measure: async (target, scope) => loopDelayMs(await BenchCluster.start(target, scope), scope.timed(2.2 * METRICS_INTERVAL_MS)),
  },
];

function loadRow(name: string, ratio: number, via: 'leader' | 'follower', callers: number, createCalls: () => HttpCall[]): Row {
  return {
    name,
    unit: 'req/s',
    better: 'more',
    goal: { ratio },
    // Three processes compile their code on the same cores, and writes are too few to warm it up in a second.
    ...(createCalls === putCalls && { warmUpMs: 3000 }),
    start: async (target, scope) => {
      const cluster = await BenchCluster.start(target, scope);
      const { port } = via === 'leader' ? await cluster.ready() : await cluster.follower();
      await putKeys(port, 1);
      return httpLoad(port, createCalls(), { callers, program: cluster });
    },
  };
}

/** Returns the event-loop delay that the agent reports for a whole interval under load. */
async function loopDelayMs(cluster: BenchCluster, durationMs: number): Promise<number> {
  const leader = await cluster.ready();
  await httpLoad(leader.port, putCalls(), { callers: 256, program: cluster })(durationMs);
  return (await leader.loopDelays()).find(({ Name }) => Name.endsWith('runtime.event_loop_delay.p99'))?.Value ?? Number.NaN;
}
