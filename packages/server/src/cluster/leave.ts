import { type Clock, doneWithin, type Logger, sleep } from '@lictor/base';
import { formatDuration } from '@lictor/protocol/internal';
import type { Consensus } from '../consensus/types.ts';
import type { ClusterConfig } from './config.ts';
import type { ServerDiscovery } from './discovery.ts';

export interface LeaveDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly consensus: Consensus;
  readonly discovery: Pick<ServerDiscovery, 'leave' | 'members'>;
}

/** How long a leaving server waits until the leader has removed it from Raft; Consul waits as long. */
const REMOVAL_GRACE_MS = 5000;
const CHECK_INTERVAL_MS = 100;
/** The time limit for a leadership transfer. A live follower takes over within milliseconds, so a longer wait means that there is none. */
const TRANSFER_TIMEOUT_MS = 1000;

/** Leaves the cluster: transfers leadership if this server leads, and waits until the other servers have removed it. */
export async function leaveCluster(config: Pick<ClusterConfig, 'nodeId' | 'leaveDrainMs'>, deps: LeaveDeps): Promise<void> {
  await transferLeadership(deps);
  await deps.discovery.leave();
  await Promise.all([drain(config, deps), untilRemoved(config.nodeId, deps)]);
}

/**
 * Transfers leadership before this server stops. It gives up after a second, because there may be no server left to take over when all of
 * them stop at once. Never rejects.
 */
export async function transferLeadershipBeforeStop(deps: Pick<LeaveDeps, 'consensus' | 'logger' | 'clock'>): Promise<void> {
  await doneWithin(deps.clock, TRANSFER_TIMEOUT_MS, transferLeadership(deps));
}

/** Transfers leadership, which saves the cluster an election timeout without a leader. Never rejects. */
async function transferLeadership({ consensus, logger }: Pick<LeaveDeps, 'consensus' | 'logger'>): Promise<void> {
  const isOnlyVoter = consensus.configuration().Servers.filter((server) => server.Voter).length < 2;
  if (!consensus.isLeader || isOnlyVoter) return;
  try {
    await consensus.transferLeadership();
  } catch (error) {
    logger.warn('leadership transfer failed', { error });
  }
}

/** Keeps serving for `leaveDrainMs`, so that clients can move to another server. Returns at once when no other server is alive. */
async function drain(
  { nodeId, leaveDrainMs }: Pick<ClusterConfig, 'nodeId' | 'leaveDrainMs'>,
  { clock, logger, discovery }: LeaveDeps,
): Promise<void> {
  const others = discovery.members().filter(({ id, status }) => id !== nodeId && status === 'alive');
  if (leaveDrainMs <= 0 || others.length === 0) return;
  logger.info('waiting to drain RPC traffic', { drain_time: formatDuration(leaveDrainMs) });
  await sleep(clock, leaveDrainMs);
}

/** Resolves when this server is out of the Raft configuration, or after `REMOVAL_GRACE_MS`. */
async function untilRemoved(id: string, { consensus, clock }: LeaveDeps): Promise<void> {
  const deadlineMs = clock.monotonic() + REMOVAL_GRACE_MS;
  const isMember = (): boolean => {
    const servers = consensus.configuration().Servers;
    return servers.length > 1 && servers.some((server) => server.ID === id);
  };
  while (isMember() && clock.monotonic() < deadlineMs) await sleep(clock, CHECK_INTERVAL_MS);
}
