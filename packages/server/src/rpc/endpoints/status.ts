import { logFailed } from '../../consensus/errors.ts';
import type { Consensus } from '../../consensus/types.ts';
import type { AsyncReadContext, AsyncReadEndpoint, AsyncReadEndpoints } from '../types.ts';

/** The leader, the Raft peers and this server's Raft statistics. Any server answers, without a token and without a leader. */
export function createStatusAsyncReads(
  consensus: Pick<Consensus, 'configuration' | 'isCatchingUp' | 'leaderAddress' | 'leaderId' | 'logFault' | 'stats'>,
) {
  // Probes ask for the leader, and a client agent asks another server after this error. A stale read takes what is known.
  const requireLog = ({ options }: AsyncReadContext): void => {
    if (consensus.logFault !== undefined && options.query?.consistency !== 'stale') throw logFailed(consensus.logFault);
  };
  const leader: AsyncReadEndpoint<'Status.Leader'> = async (_request, context) => {
    requireLog(context);
    return { index: 1, value: consensus.leaderAddress };
  };
  const peers: AsyncReadEndpoint<'Status.Peers'> = async (_request, context) => {
    requireLog(context);
    return { index: 1, value: consensus.configuration().Servers.map((server) => server.Address) };
  };
  const raftStats: AsyncReadEndpoint<'Status.RaftStats'> = async () => {
    const stats = consensus.stats();
    const isMember = consensus.configuration().Servers.some(({ ID, Voter }) => ID === stats.id && (Voter || stats.isReadReplica === true));
    return { index: 1, value: { ...stats, isReady: isMember && consensus.leaderId !== '' && consensus.isCatchingUp !== true } };
  };
  return { 'Status.Leader': leader, 'Status.Peers': peers, 'Status.RaftStats': raftStats } satisfies AsyncReadEndpoints;
}
