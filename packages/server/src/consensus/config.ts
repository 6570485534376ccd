import { type RaftTiming, raftTiming } from '@lictor/protocol/internal';

/** The settings that decide when a snapshot is taken and how much of the log is kept. */
export interface SnapshotLimits {
  /** The number of applied entries after which the next snapshot is taken (`raft_snapshot_threshold`). Default: 16,384. */
  readonly snapshotThreshold: number;
  /** The minimum time in ms between two snapshots (`raft_snapshot_interval`). Default: 30,000. */
  readonly snapshotIntervalMs: number;
  /**
   * The number of entries before a snapshot that stay in the log, for followers that are slightly behind (`raft_trailing_logs`). Default:
   * 10,240.
   */
  readonly trailingLogs: number;
}

export interface RaftConsensusConfig extends SnapshotLimits {
  /** The UUID by which Raft identifies this server. It must be set, and stay the same as long as the data directory does. */
  readonly nodeId: string;
  /**
   * The `ip:port` at which other servers reach this one. Default: `127.0.0.1:8300`, or the address of `network` for a server that expects
   * others. A server that listens on all addresses must set it.
   */
  readonly rpcAddress: string;
  /**
   * Whether a server that belongs to no cluster bootstraps one with itself as the only voter. Default: true, except for a read replica and
   * with a `network.bootstrapExpect` above 1.
   */
  readonly isBootstrap: boolean;
  /** Whether this server asks the leader not to give it a vote (`read_replica`). Default: false. */
  readonly isReadReplica: boolean;
  /**
   * Raft's heartbeat interval, election timeout and lease, in ms. Default: `raftTiming(5)` of `@lictor/protocol`, for Consul's
   * `raft_multiplier`.
   */
  readonly raftTiming: RaftTiming;
  /** The longest downtime in ms after which a server still starts (`server_rejoin_age_max`). Default: 7 days. */
  readonly rejoinAgeMaxMs: number;
}

export const DEFAULT_CONSENSUS_CONFIG: RaftConsensusConfig = {
  snapshotThreshold: 16_384,
  snapshotIntervalMs: 30_000,
  trailingLogs: 10_240,
  nodeId: '',
  rpcAddress: '127.0.0.1:8300',
  isBootstrap: true,
  isReadReplica: false,
  raftTiming: raftTiming(5),
  rejoinAgeMaxMs: 7 * 24 * 3_600_000,
};
