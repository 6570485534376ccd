import { type Clock, doneWithin } from '@lictor/base';
import type { RaftStats, RpcReply } from '@lictor/protocol/internal';
import type { Membership } from '@lictor/raft/internal';
import { MAX_MEMBERS } from './member-table.ts';
import type { ClusterNetwork } from './network.ts';

const TIMEOUT_MS = 5000;

export interface WorkingClusterDeps {
  readonly selfId: string;
  readonly clock: Clock;
  readonly network: Pick<ClusterNetwork, 'discovery' | 'remote'>;
}

/**
 * Whether the cluster of a starting server works without a recovery: another server leads it, or the running servers have a quorum
 * together with this one. It asks the servers of the last known membership, and those that they know, which may have joined since.
 */
export async function isClusterWorking(
  clusterId: string,
  membership: Membership,
  { selfId, clock, network }: WorkingClusterDeps,
): Promise<boolean> {
  const running = new Map<string, RaftStats['state']>();
  const asked = new Set<string>();
  const ended = new AbortController();
  const ask = async (id: string, address: string): Promise<void> => {
    if (id === selfId || asked.has(address) || asked.size >= 2 * MAX_MEMBERS) return;
    asked.add(address);
    const { from, known, alive } = await network.discovery.probe(address, clusterId);
    if (from.clusterId !== clusterId) return;
    const { value } = (await network.remote.call(
      address,
      'Status.RaftStats',
      {},
      { signal: ended.signal },
    )) as RpcReply<'Status.RaftStats'>;
    if (!value.logFault) running.set(from.id, value.state);
    await Promise.allSettled(known.filter((other) => alive.includes(other.id)).map((other) => ask(other.id, other.rpcAddress)));
  };
  await doneWithin(clock, TIMEOUT_MS, Promise.allSettled(Object.entries(membership.addresses).map(([id, address]) => ask(id, address))));
  ended.abort();
  const voters = membership.voters.filter((id) => id === selfId || running.has(id));
  const hasQuorum = voters.some((id) => id !== selfId) && voters.length > membership.voters.length / 2;
  return hasQuorum || [...running.values()].includes('Leader');
}
