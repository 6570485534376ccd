import type { Clock, Logger, Metrics, Random } from '@lictor/base';
import type { Status } from '../core/effects.ts';
import type { Membership, NodeId } from '../core/entry.ts';
import type { RaftOptions } from '../core/options.ts';
import type { LogStore, SnapshotStore, StateMachine, Transport } from './ports.ts';

/** The options of a `RaftNode`. The limits of snapshots are read at each use, so that they can be changed while the node runs. */
export interface NodeOptions extends RaftOptions {
  /** The minimum number of applied entries between two snapshots. `DEFAULT_NODE_LIMITS` has 16,384. */
  readonly snapshotEntries: number;
  /**
   * The minimum time in ms between two snapshots, so that a busy server does not write its state all the time. `DEFAULT_NODE_LIMITS` has 30
   * s.
   */
  readonly snapshotIntervalMs: number;
  /**
   * The size in bytes of applied entries after which a snapshot is taken regardless of the two minimums. `DEFAULT_NODE_LIMITS` has 256 MiB.
   */
  readonly snapshotBytes: number;
  /**
   * Lets `snapshotBytes` rise up to this size, to eight times that of the newest snapshot. A large state is otherwise written many times
   * over for each byte of the log. Default: it does not rise.
   */
  readonly maxLogBytes?: number;
  /** The number of entries kept before a snapshot, for followers that are slightly behind. `DEFAULT_NODE_LIMITS` has 10,240. */
  readonly trailingEntries: number;
  /**
   * The maximum size in bytes of the entries kept before a snapshot. `DEFAULT_NODE_LIMITS` has 64 MiB. Applied entries that no follower in
   * contact needs leave the memory sooner: beyond a sixteenth of this, or of the newest snapshot if that is larger.
   */
  readonly trailingBytes: number;
  /** The time in ms for which entries are applied before the event loop gets a turn. `DEFAULT_NODE_LIMITS` has 5. */
  readonly applyTurnMs: number;
  /** The maximum size in bytes of one command. `DEFAULT_NODE_LIMITS` has 8 MiB. */
  readonly maxCommandBytes: number;
}

export const DEFAULT_NODE_LIMITS = {
  snapshotEntries: 16_384,
  snapshotIntervalMs: 30_000,
  snapshotBytes: 256 * 1024 * 1024,
  trailingEntries: 10_240,
  trailingBytes: 64 * 1024 * 1024,
  applyTurnMs: 5,
  maxCommandBytes: 8 * 1024 * 1024,
} as const;

export interface NodeDeps {
  /** Stores entries, term and vote. The node closes it when it stops. */
  readonly log: LogStore;
  /** Stores the snapshots of the state machine. */
  readonly snapshots: SnapshotStore;
  /** Carries messages to the other servers. The node starts and stops it. */
  readonly transport: Transport;
  /** The state to which committed commands are applied. */
  readonly machine: StateMachine;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Is called once, when the server has stopped for good because its disk or an invariant has failed. */
  onFailure(error: Error): void;
}

export interface NodeStatus extends Status {
  readonly id: NodeId;
  /** The leader's address as `ip:port`. */
  readonly leaderAddress: string | undefined;
  readonly membership: Membership;
  readonly committed: number;
  readonly applied: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The index and term of the newest snapshot; both 0 when there is none. */
  readonly snapshotIndex: number;
  readonly snapshotTerm: number;
  /** The time since the leader was last heard from: 0 for the leader itself, undefined if there was none. */
  readonly lastContactMs: number | undefined;
  /** The followers, if this server leads. */
  readonly peers: readonly PeerStatus[];
}

export interface PeerStatus {
  readonly id: NodeId;
  /** Everything through this index is durable on the peer. */
  readonly match: number;
  readonly lastContactMs: number;
}
