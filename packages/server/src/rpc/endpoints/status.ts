import { logFailed } from '../../consensus/errors.ts';
import type { Consensus } from '../../consensus/types.ts';
import { type DatacenterDirectory, datacentersByDistance } from '../../forward/datacenters.ts';
import type { AsyncReadContext, AsyncReadEndpoints } from '../types.ts';

/** The leader, the Raft peers and this server's Raft statistics. Any server answers, without a token and without a leader. */
export function createStatusAsyncReads(
  consensus: Pick<Consensus, 'configuration' | 'isCatchingUp' | 'leaderAddress' | 'leaderId' | 'logFault' | 'stats'>,
) {
  // Probes ask for the leader, and a client agent asks another server after this error. A stale read takes what is known.
  const requireLog = ({ options }: AsyncReadContext): void => {
    if (consensus.logFault !== undefined && options.query?.consistency !== 'stale') throw logFailed(consensus.logFault);
  };
  return {
    'Status.Leader': async (_request, context) => {
      requireLog(context);
      return { index: 1, value: consensus.leaderAddress };
    },
    'Status.Peers': async (_request, context) => {
      requireLog(context);
      return { index: 1, value: consensus.configuration().Servers.map((server) => server.Address) };
    },
    'Status.RaftStats': async () => {
      const stats = consensus.stats();
      const isMember = consensus
        .configuration()
        .Servers.some(({ ID, Voter }) => ID === stats.id && (Voter || stats.isReadReplica === true));
      return { index: 1, value: { ...stats, isReady: isMember && consensus.leaderId !== '' && !consensus.isCatchingUp } };
    },
  } satisfies AsyncReadEndpoints;
}

/** Lists datacenters from the WAN gossip pool. Any server answers, without a token and without a leader. */
export function createDatacentersAsyncReads(directory: DatacenterDirectory) {
  return {
    'Catalog.ListDatacenters': async (_request, { datacenter }) => ({
      index: 1,
      value: datacentersByDistance(directory, datacenter),
    }),
    'Coordinate.ListDatacenters': async (_request, context) => ({
      index: 1,
      value: datacentersByDistance(directory, context.datacenter).map((datacenter) => ({
        Datacenter: datacenter,
        AreaID: 'wan',
        Coordinates: directory
          .servers()
          .flatMap(({ name, coordinate, ...server }) =>
            server.datacenter === datacenter && coordinate !== undefined ? [{ Node: name, Coord: coordinate }] : [],
          ),
      })),
    }),
  } satisfies AsyncReadEndpoints;
}
