import type { Transport as GossipTransport } from '@lictor/gossip';
import type { Clock } from '@lictor/protocol';
import { systemClock } from '@lictor/protocol/system';
import type { RaftStorage } from '@lictor/server';
import type { RouteTo } from '@lictor/server/internal';

/** An agent's way to the clock, links and disks of its machine. Tests replace them by ones that misbehave. */
export interface SystemAdapters {
  readonly clock: Clock;
  /** Maps a server's address, as the cluster knows it, to the address to connect to. Used for RPC, Raft and heartbeats. */
  readonly routeTo: RouteTo;
  readonly wrapGossip: (transport: GossipTransport) => GossipTransport;
  /** Wraps the storage of the Raft log. Only servers have one. */
  readonly wrapStorage: (storage: RaftStorage) => RaftStorage;
}

/** The clock, links and disks of this machine. */
export const REAL_SYSTEM: SystemAdapters = {
  clock: systemClock,
  routeTo: (address) => address,
  wrapGossip: (transport) => transport,
  wrapStorage: (storage) => storage,
};
