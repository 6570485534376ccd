import { statfs } from 'node:fs/promises';
import type { Clock } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import type { Transport as GossipTransport } from '@lictor/gossip';
import type { DiskUsage } from '@lictor/protocol/internal';
import type { MemoryGauge, RaftStorage, RouteTo } from '@lictor/server/internal';

/** The clock, the network links and the disks that an agent uses. Tests replace them to inject faults. */
export interface SystemAdapters {
  /** The source of time and timers for all parts of the agent. */
  readonly clock: Clock;
  /** Maps a server's address, as the cluster knows it, to the address to connect to. Used for RPC, Raft and heartbeats. */
  readonly routeTo: RouteTo;
  /** Wraps the transport of each gossip pool. */
  readonly wrapGossip: (transport: GossipTransport) => GossipTransport;
  /** Wraps the storage of the Raft log. Only servers have one. */
  readonly wrapStorage: (storage: RaftStorage) => RaftStorage;
  /** Measures the file system of `data_dir`, for `lictor doctor` and a leader's hand-over. Default: the operating system is asked. */
  readonly measureDisk?: (folder: string) => Promise<DiskUsage>;
  /** Measures the memory of a server. Default: that of this process. */
  readonly memory?: MemoryGauge;
}

/** The clock, links and disks of this machine. */
export const REAL_SYSTEM: SystemAdapters = {
  clock: systemClock,
  routeTo: (address) => address,
  wrapGossip: (transport) => transport,
  wrapStorage: (storage) => storage,
};

/** Measures the file system that holds a folder. */
export async function measureDisk(folder: string): Promise<DiskUsage> {
  const { bsize, bavail, blocks, ffree, files } = await statfs(folder);
  // Network file systems without a limit report exbibytes.
  const safe = (count: number): number => Math.min(Math.max(0, count), Number.MAX_SAFE_INTEGER);
  return { freeBytes: safe(bavail * bsize), totalBytes: safe(blocks * bsize), freeInodes: safe(ffree), totalInodes: safe(files) };
}
