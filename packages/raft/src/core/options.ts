import type { Random } from '@lictor/base';
import type { Entry, HardState, NodeId, SnapshotMeta } from './entry.ts';

export interface RaftOptions {
  /** This server's id, which is unique in the cluster and never changes. */
  readonly id: NodeId;
  /** The time in ms between the leader's heartbeats. It must be below `electionTimeoutMs`, usually by a factor of ten. */
  readonly heartbeatMs: number;
  /** The election timeout in ms. A follower that hears from no leader for one to two times this long starts an election. */
  readonly electionTimeoutMs: number;
  /**
   * The time in ms for which heartbeat replies from a quorum allow the leader to serve reads alone. It must be below `electionTimeoutMs` by
   * more than clocks can drift.
   */
  readonly leaseMs: number;
  /** The maximum size in bytes of the entries in one append. A single larger entry is sent alone. `DEFAULT_LIMITS` has 512 KiB. */
  readonly maxAppendBytes: number;
  /** The maximum number of unacknowledged appends per follower. `DEFAULT_LIMITS` has 256. */
  readonly maxInflight: number;
  /** The size in bytes of unacknowledged appends per follower from which no further one is sent. `DEFAULT_LIMITS` has 16 MiB. */
  readonly maxInflightBytes: number;
  /** The size in bytes of uncommitted entries above which proposals are refused. `DEFAULT_LIMITS` has 64 MiB. */
  readonly maxUncommittedBytes: number;
}

/** The state that a server restores when it starts. */
export interface Recovered {
  readonly hardState: HardState;
  readonly snapshot: SnapshotMeta;
  /** The log after the snapshot, without gaps. */
  readonly entries: readonly Entry[];
  /** The last index in the restored state machine; at least the snapshot's index. */
  readonly applied: number;
}

export interface RaftDeps {
  /** The source of the random part of election timeouts. */
  readonly random: Random;
  /**
   * Is asked when a follower has entries only through `index`. It may return a snapshot that does not exist yet and would bring the follower
   * up to date sooner than the log. The caller then has to write it before it sends the `snapshot` message. Default: there is never one.
   */
  readonly shortcutFrom?: (index: number) => SnapshotMeta | undefined;
}

export const DEFAULT_LIMITS = {
  maxAppendBytes: 512 * 1024,
  maxInflight: 256,
  maxInflightBytes: 16 * 1024 * 1024,
  maxUncommittedBytes: 64 * 1024 * 1024,
} as const;
