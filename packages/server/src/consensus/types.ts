import type { Parts } from '@lictor/base';
import type { RaftConfiguration, RaftStats } from '@lictor/protocol/internal';
import type { DecodedSnapshot } from '../fsm/snapshot/decode.ts';
import type { Command } from '../fsm/command.ts';

/** The outcome of a proposal: the index at which it was applied, and the handler's result. */
export interface Applied<Result> {
  readonly index: number;
  readonly result: Result;
}

/** What the log needs to know of the memory and the disks of the servers. */
export interface ResourceGuard {
  /** @throws LictorError when there is no room for what the command adds to the state */
  admit(command: Command): void;
  stats(): Pick<RaftStats, 'freeDiskBytes' | 'isOutOfMemory'>;
}

/**
 * The replicated log as the server sees it.
 *
 * 1. `propose` resolves once the command is committed and applied on this server. Proposals that arrive while a batch is written form the next.
 * 2. A rejected proposal was not applied and never will be, except when the code is `outcome-unknown`.
 * 3. Handlers' `CommandFailure`s reject with a LictorError of the same code and message.
 * 4. Indexes are those of the state, which continue from a restored snapshot even when its index is higher than the log's.
 */
export interface Consensus {
  start(): Promise<void>;
  /** Waits for proposals in progress and closes the files. It does not transfer leadership: see `transferLeadership`. */
  stop(): Promise<void>;
  /** @throws LictorError `no-leader` or `unavailable` when it was not proposed; `too-large`; `outcome-unknown` */
  propose<Result>(command: Command): Promise<Applied<Result>>;
  /** For consistent reads: resolves when a quorum has confirmed that this node leads, and all entries committed before the call are applied. */
  barrier(): Promise<void>;
  /** Whether a default read may be answered at once: this server leads, its lease is valid, and all acknowledged entries are applied. */
  readonly mayAnswerReads: boolean;
  /** Whether committed entries wait to be applied here. A follower may have shown them to a reader already. */
  readonly isApplying: boolean;
  /** Resolves when a default read may be answered. @throws LictorError `no-leader` */
  leaseBarrier(): Promise<void>;
  /** Whether this server leads and has applied all entries that earlier leaders committed. */
  readonly isLeader: boolean;
  /** The node id of the leader; empty without a leader. */
  readonly leaderId: string;
  /** `ip:port` of the leader's RPC port; empty without a leader. */
  readonly leaderAddress: string;
  /** The time in ms since this server last heard from the leader; 0 on the leader. */
  readonly lastContactMs: number;
  /** Whether this server is a follower whose state is far behind the leader's, and not only by a batch. */
  readonly isCatchingUp: boolean;
  /** The code of the system's error, such as `ENOSPC`, while this server cannot write its log and takes no part in Raft. */
  readonly logFault: string | undefined;
  /** Whether this server's state must answer no call, because its log has failed and it has not caught up with a leader since. */
  readonly isOutdated: boolean;
  readonly appliedIndex: number;
  /** The current Raft term. */
  readonly term: number;
  /** The membership as this server knows it. Only the leader knows the `LastIndex` of other servers. */
  configuration(): RaftConfiguration;
  stats(): RaftStats;
  /** Calls the listener when this server gains or loses leadership. Returns a function that unsubscribes. */
  onLeadershipChange(listener: (isLeader: boolean) => void): () => void;
  /** Calls the listener when the leader has changed or was lost. Returns a function that unsubscribes. */
  onLeaderChange(listener: () => void): () => void;
  /**
   * Replaces the whole state through the log. `state` has the FSM's snapshot encoding.
   * @param decoded What `state` decodes to, if the caller has encoded it itself
   * @returns The index of the restored state.
   */
  restore(state: Uint8Array | Parts, decoded?: DecodedSnapshot): Promise<number>;
  /** Adds a server, or changes its address or whether it votes. @throws LictorError */
  setServer(id: string, address: string, isVoter: boolean): Promise<void>;
  /** Removes a server from the membership. @throws LictorError `rejected` when the remaining servers could not elect a leader */
  removeServer(id: string): Promise<void>;
  /** Resolves when another server leads: the one with `id`, or the one with the longest log when it is undefined. @throws LictorError */
  transferLeadership(id?: string): Promise<void>;
}

/** Whether this server's own state is recent enough for a stale read with this limit, in ms. */
export function isRecentEnough(consensus: Consensus, maxStaleMs: number | undefined): boolean {
  if (consensus.isOutdated) return false;
  return maxStaleMs === undefined || consensus.isLeader || consensus.lastContactMs <= maxStaleMs;
}

/** Whether this server leads, and has all that any server may have shown in a default read, so that no read goes back behind an earlier one. */
export function hasNewestState(consensus: Consensus): boolean {
  return consensus.mayAnswerReads && !consensus.isApplying;
}
