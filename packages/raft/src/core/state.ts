import { assertInvariant } from './errors.ts';
import type { Entry, NodeId, SnapshotMeta } from './entry.ts';
import type { Effects, PersistToken, ReadState, Role, Status } from './effects.ts';
import type { RaftLog } from './log.ts';
import { isVoter } from './membership.ts';
import type { Message } from './message.ts';
import type { RaftOptions, RaftDeps } from './options.ts';
import type { Progress } from './progress.ts';

/** State that exists only while this server leads. */
export interface Leadership {
  readonly progress: Map<NodeId, Progress>;
  /** The index of this term's no-op. Until it is committed, the leader does not know the commit index (Raft 8). */
  readonly firstIndex: number;
  /** The end of the lease, until which reads need no further heartbeat round: see `hasLease`. Infinity for a sole voter. */
  leaseUntilMs: number;
  /**
   * A leadership transfer timed out after its target was told to campaign. The message may still arrive, and voters accept such an election
   * despite the lease, so no lease reads are served for the rest of the term.
   */
  leaseInvalidated: boolean;
  /** The number of the latest heartbeat round, and the send times of recent ones. */
  round: number;
  readonly rounds: { readonly round: number; readonly sentMs: number }[];
  /** The followers that have answered the latest round, the first one first. */
  answeredBy: NodeId[];
  reads: PendingRead[];
  /** The leadership transfer in progress. `called` is true once the target has been told to campaign. */
  transfer: { readonly to: NodeId; readonly deadlineMs: number; called: boolean } | undefined;
  uncommittedBytes: number;
  nextHeartbeatMs: number;
}

export interface PendingRead {
  readonly id: number;
  /** The commit index when the read began; 0 if the no-op was not committed yet. */
  index: number;
  /** The heartbeat round that a quorum must answer. */
  readonly round: number;
}

/** The state of one server, shared by the modules of this folder and hidden from all others. */
export class RaftState {
  readonly options: RaftOptions;
  readonly deps: RaftDeps;
  readonly log: RaftLog;
  nowMs = 0;
  role: Role = 'follower';
  term: number;
  vote: NodeId | undefined;
  leader: NodeId | undefined;
  votes = new Map<NodeId, boolean>();
  leadership: Leadership | undefined;
  /** A follower starts an election at this time; a candidate starts another one. */
  electionDeadlineMs = 0;
  /** When a follower last heard from its leader. */
  leaderHeardMs = -Infinity;
  /**
   * A server that restarts grants no votes until then. Before the restart it may have answered a heartbeat, and the leader's lease relies
   * on the fact that such a server elects no other leader.
   */
  noVotesUntilMs = -Infinity;
  /** This leader is no longer a voter. */
  mustStepDown = false;

  #messages: Message[] = [];
  #afterPersist: Message[] = [];
  #reads: ReadState[] = [];
  #snapshot: SnapshotMeta | undefined;
  #hardStateChanged = false;
  #emitted: number;
  #savedCommit: number;
  #lastStatus: Status | undefined;

  constructor(options: RaftOptions, deps: RaftDeps, log: RaftLog, term: number, vote: NodeId | undefined, applied: number) {
    this.options = options;
    this.deps = deps;
    this.log = log;
    this.term = term;
    this.vote = vote;
    this.#emitted = Math.max(applied, log.snapshot.index);
    this.#savedCommit = log.committed;
  }

  get id(): NodeId {
    return this.options.id;
  }

  /**
   * Whether this server can campaign. A server that an uncommitted entry removes still can: other candidates may need its vote, which it
   * refuses when that entry makes its own log longer. Then only this server can be elected (thesis 4.2.2).
   */
  get canCampaign(): boolean {
    return this.log.possibleMemberships.some((membership) => isVoter(membership, this.id));
  }

  /** Queues a message that promises nothing which must be durable first: a leader's appends and heartbeats, and pre-votes. */
  sendNow(message: Message): void {
    this.#messages.push(message);
  }

  /** Queues a vote or an acknowledgement, which is valid only once the state that it promises is durable. */
  sendWhenDurable(message: Message): void {
    this.#afterPersist.push(message);
  }

  answerRead(read: ReadState): void {
    this.#reads.push(read);
  }

  setTerm(term: number, vote: NodeId | undefined): void {
    assertInvariant(term >= this.term, `term ${term} after term ${this.term}`);
    assertInvariant(term > this.term || this.vote === undefined || this.vote === vote, `second vote in term ${term}`);
    if (term === this.term && vote === this.vote) return;
    this.term = term;
    this.vote = vote;
    this.#hardStateChanged = true;
  }

  restoreFrom(snapshot: SnapshotMeta): void {
    this.log.restore(snapshot);
    this.#snapshot = snapshot;
    this.#emitted = snapshot.index;
  }

  takeEffects(): Effects {
    const effects: Effects = {
      messages: this.#messages,
      persist: this.#takePersist(),
      committed: this.#takeCommitted(),
      reads: this.#reads,
      status: this.#takeStatus(),
    };
    this.#messages = [];
    this.#afterPersist = [];
    this.#reads = [];
    return effects;
  }

  #takePersist(): Effects['persist'] {
    const entries = this.log.takeUnsaved();
    const messages = this.#afterPersist;
    const snapshot = this.#snapshot;
    if (!this.#hardStateChanged && entries.length === 0 && snapshot === undefined && messages.length === 0) return undefined;
    // Save the commit index whenever something else is written anyway.
    const writes = this.#hardStateChanged || entries.length > 0 || snapshot !== undefined;
    const commitChanged = writes && this.log.committed !== this.#savedCommit;
    const hardState =
      this.#hardStateChanged || commitChanged ? { term: this.term, vote: this.vote, commit: this.log.committed } : undefined;
    if (hardState !== undefined) this.#savedCommit = hardState.commit;
    this.#hardStateChanged = false;
    this.#snapshot = undefined;
    const token: PersistToken = { lastIndex: this.log.lastIndex, lastTerm: this.log.lastTerm, term: this.term };
    return { token, hardState, entries, snapshot, messages };
  }

  /** Returns only entries that are durable here, so that after a crash the state machine is never ahead of the log. */
  #takeCommitted(): readonly Entry[] {
    const through = Math.min(this.log.committed, this.log.stable);
    if (through <= this.#emitted) return [];
    const entries = this.log.slice(this.#emitted + 1, through);
    this.#emitted = through;
    return entries;
  }

  #takeStatus(): Status | undefined {
    const { role, term, leader } = this;
    const last = this.#lastStatus;
    if (last !== undefined && last.role === role && last.term === term && last.leader === leader) return undefined;
    this.#lastStatus = { role, term, leader };
    return this.#lastStatus;
  }
}

export function mustLead(state: RaftState): Leadership {
  assertInvariant(state.leadership !== undefined, 'no leader');
  return state.leadership;
}
