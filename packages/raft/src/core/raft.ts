import type { Effects, PersistToken, Role } from './effects.ts';
import {
  becomeFollower,
  countOwnVote,
  handleVoteReply,
  handleVoteRequest,
  isLeaderAlive,
  resetElectionDeadline,
  startElection,
  startPreVote,
} from './election.ts';
import { entryBytes, type Membership, type NodeId, type SnapshotMeta } from './entry.ts';
import { assertInvariant, RaftError } from './errors.ts';
import { broadcastHeartbeat } from './heartbeat.ts';
import { RaftLog } from './log.ts';
import { changeMembership, encodeMembership, isVoter, type MembershipChange } from './membership.ts';
import type { Message } from './message.ts';
import type { RaftDeps, RaftOptions, Recovered } from './options.ts';
import type { Progress } from './progress.ts';
import { quorumValue } from './quorum.ts';
import { hasLease, startRead } from './reads.ts';
import {
  appendOwn,
  countOwnEntries,
  handleAppend,
  handleAppendReply,
  handleHeartbeat,
  handleHeartbeatReply,
  handleSnapshot,
  maybeTransfer,
  replyRejected,
  reportLogEnd,
  sendAppend,
} from './replication.ts';
import { type Leadership, RaftState } from './state.ts';

/**
 * One server of a Raft cluster, without I/O. Time, messages, proposals and acknowledgements of storage are its inputs, and `takeEffects`
 * returns what has to be done. The same inputs and random numbers always give the same effects.
 *
 * `nowMs` is monotonic and must not decrease between two calls.
 */
export class Raft {
  readonly #state: RaftState;
  #lastTickMs: number;

  constructor(options: RaftOptions, deps: RaftDeps, recovered: Recovered, nowMs: number) {
    checkOptions(options);
    const { hardState, snapshot, entries, applied } = recovered;
    const log = new RaftLog(snapshot, entries, hardState.commit);
    assertInvariant(hardState.term >= log.lastTerm, `stored term ${hardState.term} is behind the log's ${log.lastTerm}`);
    const state = new RaftState(options, deps, log, hardState.term, hardState.vote, applied);
    state.nowMs = nowMs;
    if (hardState.term > 0) state.noVotesUntilMs = nowMs + options.electionTimeoutMs;
    resetElectionDeadline(state);
    this.#state = state;
    this.#lastTickMs = nowMs;
  }

  get role(): Role {
    return this.#state.role;
  }

  get term(): number {
    return this.#state.term;
  }

  get leader(): NodeId | undefined {
    return this.#state.leader;
  }

  get committed(): number {
    return this.#state.log.committed;
  }

  get lastIndex(): number {
    return this.#state.log.lastIndex;
  }

  get lastTerm(): number {
    return this.#state.log.lastTerm;
  }

  get firstIndex(): number {
    return this.#state.log.firstIndex;
  }

  get membership(): Membership {
    return this.#state.log.membership;
  }

  /** When this server last heard from the leader. For the leader itself, the current time. */
  get leaderHeardMs(): number {
    return this.#state.role === 'leader' ? this.#state.nowMs : this.#state.leaderHeardMs;
  }

  /** The progress of each follower; empty unless this server leads. */
  get progress(): ReadonlyMap<NodeId, Progress> {
    return this.#state.leadership?.progress ?? new Map<NodeId, Progress>();
  }

  termOf(index: number): number | undefined {
    return this.#state.log.termOf(index);
  }

  /** Call this several times per heartbeat interval. */
  tick(nowMs: number): void {
    const state = this.#at(nowMs);
    const sinceMs = nowMs - this.#lastTickMs;
    this.#lastTickMs = nowMs;
    if (state.leadership !== undefined) {
      this.#tickLeader(state.leadership);
      return;
    }
    // The process was paused, and messages that the leader sent meanwhile have not been read yet. Do not start an election because of it.
    if (sinceMs > state.options.electionTimeoutMs / 2) resetElectionDeadline(state);
    if (nowMs < state.electionDeadlineMs) return;
    // A server without a vote forgets a silent leader too, or it would never learn that it is cut off.
    state.leader = undefined;
    startPreVote(state);
  }

  #tickLeader(leadership: Leadership): void {
    const state = this.#state;
    const { nowMs, options } = state;
    if (leadership.transfer !== undefined && nowMs >= leadership.transfer.deadlineMs) abandonTransfer(leadership);
    const heardMs = quorumValue(state.log.membership, (id) =>
      id === state.id ? nowMs : (leadership.progress.get(id)?.heardMs ?? -Infinity),
    );
    // Check-quorum: a leader that cannot reach a majority steps down (thesis 6.2).
    if (nowMs - heardMs >= options.electionTimeoutMs) becomeFollower(state, state.term, undefined);
    else if (nowMs >= leadership.nextHeartbeatMs || leadership.reads.length > 0) broadcastHeartbeat(state);
  }

  step(message: Message, nowMs: number): void {
    const state = this.#at(nowMs);
    if (message.to !== state.id || message.from === state.id) return;
    if (message.term > state.term && !this.#handleNewerTerm(message)) return;
    if (message.term < state.term) {
      this.#rejectOlderTerm(message);
      return;
    }
    this.#dispatch(message);
    this.#settle();
  }

  /** Returns false when the message needs no further handling. */
  #handleNewerTerm(message: Message): boolean {
    const state = this.#state;
    if (message.type === 'vote') {
      if (!message.transfer && isLeaderAlive(state)) return false;
      if (message.preVote) {
        handleVoteRequest(state, message);
        return false;
      }
    }
    if (message.type === 'vote-reply' && message.preVote && message.granted) {
      handleVoteReply(state, message);
      return false;
    }
    becomeFollower(state, message.term, isFromLeader(message) ? message.from : undefined);
    return true;
  }

  /** Answers a message from an older term. Leaders and candidates must learn the current term, or they would go on sending in vain. */
  #rejectOlderTerm(message: Message): void {
    const state = this.#state;
    if (isFromLeader(message)) {
      replyRejected(state, message.from, 0, 0, 0);
    } else if (message.type === 'vote' && message.preVote) {
      state.sendNow({ type: 'vote-reply', from: state.id, to: message.from, term: state.term, preVote: true, granted: false });
    }
  }

  #dispatch(message: Message): void {
    const state = this.#state;
    const progress = state.leadership?.progress.get(message.from);
    if (progress !== undefined) progress.heardMs = state.nowMs;
    switch (message.type) {
      case 'vote':
        handleVoteRequest(state, message);
        return;
      case 'vote-reply':
        handleVoteReply(state, message);
        return;
      case 'append':
      case 'heartbeat':
      case 'snapshot':
        this.#follow(message.from);
        if (message.type === 'append') handleAppend(state, message);
        else if (message.type === 'heartbeat') handleHeartbeat(state, message);
        else handleSnapshot(state, message);
        return;
      case 'append-reply':
        if (state.role === 'leader') handleAppendReply(state, message);
        return;
      case 'heartbeat-reply':
        if (state.role === 'leader') handleHeartbeatReply(state, message);
        return;
      case 'timeout-now':
        if (state.role === 'follower') startElection(state, true);
    }
  }

  #follow(leader: NodeId): void {
    const state = this.#state;
    assertInvariant(state.role !== 'leader', `two leaders in term ${state.term}: ${state.id} and ${leader}`);
    if (state.role !== 'follower') becomeFollower(state, state.term, leader);
    state.leader = leader;
    state.leaderHeardMs = state.nowMs;
    resetElectionDeadline(state);
  }

  /**
   * Appends commands to the leader's log. A command is committed when an entry with its index and term appears in `committed`. If another
   * term appears at that index, the command is lost.
   * @throws RaftError `not-leader`, `transferring`, `overloaded`
   */
  propose(commands: readonly Uint8Array[], nowMs: number): { readonly index: number; readonly term: number } {
    const state = this.#at(nowMs);
    const leadership = this.#mustPropose();
    const bytes = commands.reduce((sum, data) => sum + entryBytes({ index: 0, term: 0, kind: 'command', data }), 0);
    if (leadership.uncommittedBytes > 0 && leadership.uncommittedBytes + bytes > state.options.maxUncommittedBytes) {
      throw new RaftError('overloaded', `${leadership.uncommittedBytes} bytes are not committed yet`);
    }
    const index = appendOwn(
      state,
      commands.map((data) => ({ kind: 'command', data })),
    );
    return { index, term: state.term };
  }

  /** @throws RaftError `not-leader`, `transferring`, `membership-pending`, `invalid-membership`, `quorum-silent` */
  changeMembership(changes: readonly MembershipChange[], nowMs: number): { readonly index: number; readonly term: number } {
    const state = this.#at(nowMs);
    const leadership = this.#mustPropose();
    const { log } = state;
    if (log.membershipIndex > log.committed || log.committed < leadership.firstIndex) {
      throw new RaftError('membership-pending', 'an earlier change, or the first entry of this term, is not committed yet');
    }
    const next = changeMembership(log.membership, changes);
    if (!this.#wouldCommit(next, leadership)) {
      throw new RaftError('quorum-silent', 'too few of the new voters have answered lately to commit this change');
    }
    const index = appendOwn(state, [{ kind: 'membership', data: encodeMembership(next) }]);
    return { index, term: state.term };
  }

  /**
   * Whether the next membership could be committed. A joint membership that cannot be committed ends the cluster for good, so this relies
   * only on replies to this leader. New members are assumed to be reachable.
   */
  #wouldCommit(next: Membership, { progress, firstIndex }: Leadership): boolean {
    const { id: ownId, nowMs, options } = this.#state;
    const heardMs = quorumValue(next, (id) => {
      const known = progress.get(id);
      if (id === ownId || known === undefined) return nowMs;
      return known.match >= firstIndex ? known.heardMs : -Infinity;
    });
    return nowMs - heardMs < options.electionTimeoutMs;
  }

  #mustPropose(): Leadership {
    const { leadership } = this.#state;
    if (leadership === undefined) throw new RaftError('not-leader', 'not the leader');
    if (leadership.transfer !== undefined) throw new RaftError('transferring', 'leadership is being transferred');
    return leadership;
  }

  /** Starts a linearizable read. `reads` returns its id with the index to wait for. */
  read(id: number, nowMs: number): void {
    startRead(this.#at(nowMs), id);
  }

  hasLease(nowMs: number): boolean {
    return hasLease(this.#at(nowMs));
  }

  /**
   * Whether a leader whose state machine has applied `applied` can answer reads from it. Writes that former leaders acknowledged precede
   * this term's first entry, and this leader acknowledges a write only when it is applied.
   */
  canAnswerReads(applied: number, nowMs: number): boolean {
    const { leadership } = this.#state;
    return leadership !== undefined && applied >= leadership.firstIndex && this.hasLease(nowMs);
  }

  /** Refuses proposals until `to` leads or an election timeout has passed. @throws RaftError */
  transferLeadership(to: NodeId, nowMs: number): void {
    const state = this.#at(nowMs);
    const leadership = this.#mustPropose();
    if (to === state.id || !isVoter(state.log.membership, to)) throw new RaftError('invalid-membership', `${to} is not another voter`);
    leadership.transfer = { to, deadlineMs: nowMs + state.options.electionTimeoutMs, called: false };
    sendAppend(state, to, false);
    maybeTransfer(state, to);
  }

  get isTransferring(): boolean {
    return this.#state.leadership?.transfer !== undefined;
  }

  /** Gives up leadership without naming a successor, for a leader whose disk or event loop has stalled. */
  stepDown(nowMs: number): void {
    const state = this.#at(nowMs);
    if (state.role === 'leader') becomeFollower(state, state.term, undefined);
  }

  /** Starts an election now instead of at the timeout. */
  campaign(nowMs: number): void {
    startPreVote(this.#at(nowMs));
  }

  /** Asks the leader for an append now. A heartbeat does not tell how far behind this server is, and an idle leader sends nothing else. */
  requestAppend(nowMs: number): void {
    reportLogEnd(this.#at(nowMs));
  }

  /** Reports that the whole batch with this token is durable. Call it in the order of the batches. */
  persisted(token: PersistToken, nowMs: number): void {
    const state = this.#at(nowMs);
    state.log.stableTo(token.lastIndex, token.lastTerm);
    countOwnVote(state, token.term);
    countOwnEntries(state);
    this.#settle();
  }

  /** Reports the outcome of a `snapshot` message: whether all its data was delivered. */
  snapshotSent(to: NodeId, delivered: boolean, nowMs: number): void {
    const progress = this.#at(nowMs).leadership?.progress.get(to);
    if (progress?.state !== 'snapshot') return;
    if (delivered) progress.becomeProbe();
    else progress.snapshotFailed();
  }

  /** Drops entries before `keepFrom`, as far as this durable snapshot covers them. */
  compact(snapshot: SnapshotMeta, keepFrom: number): void {
    this.#state.log.compact(snapshot, keepFrom);
  }

  /**
   * Frees the memory of applied entries through `index`, apart from those that a follower in contact still needs. For a follower that needs
   * them later, `shortcutFrom` has to offer a snapshot.
   */
  evict(index: number): void {
    const { log, leadership, options, nowMs } = this.#state;
    const inContact = [...(leadership?.progress.values() ?? [])].filter(({ heardMs }) => nowMs - heardMs < options.electionTimeoutMs);
    log.evict(Math.min(index, ...inContact.map(({ match }) => match)));
  }

  /** Describes a snapshot of the state machine at `index`. @throws when that index is compacted away */
  snapshotAt(index: number): SnapshotMeta {
    const { log } = this.#state;
    const term = log.termOf(index);
    assertInvariant(term !== undefined && index <= log.committed, `no snapshot at ${index}`);
    return { index, term, membership: log.membershipAt(index) };
  }

  takeEffects(): Effects {
    return this.#state.takeEffects();
  }

  #at(nowMs: number): RaftState {
    assertInvariant(nowMs >= this.#state.nowMs, 'time went backwards');
    this.#state.nowMs = nowMs;
    return this.#state;
  }

  #settle(): void {
    const state = this.#state;
    if (!state.mustStepDown) return;
    state.mustStepDown = false;
    if (state.role === 'leader') becomeFollower(state, state.term, undefined);
  }
}

function abandonTransfer(leadership: Leadership): void {
  leadership.leaseInvalidated ||= leadership.transfer?.called === true;
  leadership.transfer = undefined;
}

function isFromLeader(message: Message): boolean {
  return message.type === 'append' || message.type === 'heartbeat' || message.type === 'snapshot';
}

function checkOptions({ heartbeatMs, electionTimeoutMs, leaseMs }: RaftOptions): void {
  assertInvariant(heartbeatMs > 0 && heartbeatMs < electionTimeoutMs, 'heartbeats must be more frequent than elections');
  assertInvariant(leaseMs > 0 && leaseMs < electionTimeoutMs, 'the lease must end before another leader can be elected');
}
