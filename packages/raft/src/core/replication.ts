import { type Entry, entryBytes, type NodeId, type SnapshotMeta } from './entry.ts';
import { encodeMembership, isJoint, isVoter, leaveJoint, membersOf } from './membership.ts';
import type { AppendReply, AppendRequest, Heartbeat, HeartbeatReply, SnapshotRequest } from './message.ts';
import { Progress } from './progress.ts';
import { quorumValue } from './quorum.ts';
import { answerReads, renewLease } from './reads.ts';
import { type Leadership, mustLead, type RaftState } from './state.ts';

/** Appends entries as the leader and sends them to all followers. Returns the index of the first one. */
export function appendOwn(state: RaftState, contents: readonly Pick<Entry, 'kind' | 'data'>[]): number {
  const leadership = mustLead(state);
  const first = state.log.lastIndex + 1;
  const entries = contents.map(({ kind, data }, position) => ({ index: first + position, term: state.term, kind, data }));
  state.log.append(entries);
  for (const entry of entries) leadership.uncommittedBytes += entryBytes(entry);
  if (entries.some(({ kind }) => kind === 'membership')) membershipChanged(state);
  broadcastAppend(state);
  return first;
}

function broadcastAppend(state: RaftState): void {
  for (const id of mustLead(state).progress.keys()) if (id !== state.id) sendAppend(state, id);
}

/** Sends as many appends as the follower's limits allow, or a snapshot if it needs compacted entries. */
export function sendAppend(state: RaftState, to: NodeId, evenEmpty = true): void {
  const { log, options } = state;
  const progress = mustLead(state).progress.get(to);
  if (progress === undefined) return;
  let isFirst = true;
  while (!progress.isPaused(options.maxInflight, options.maxInflightBytes)) {
    const prevIndex = progress.next - 1;
    const prevTerm = log.termOf(prevIndex);
    if (prevTerm === undefined || progress.next < log.firstIndex) {
      sendSnapshot(state, to, progress, state.deps.shortcutFrom?.(progress.next - 1) ?? log.snapshot);
      return;
    }
    const entries = log.slice(progress.next, log.lastIndex, options.maxAppendBytes);
    if (entries.length === 0 && !(isFirst && evenEmpty)) return;
    const append: AppendRequest = {
      type: 'append',
      from: state.id,
      to,
      term: state.term,
      prevIndex,
      prevTerm,
      entries,
      commit: log.committed,
    };
    state.sendNow(append);
    progress.sentCommit = log.committed;
    const bytes = entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
    progress.sent(prevIndex + entries.length, bytes);
    if (entries.length === 0) return;
    isFirst = false;
  }
}

function sendSnapshot(state: RaftState, to: NodeId, progress: Progress, snapshot: SnapshotMeta): void {
  progress.becomeSnapshot(snapshot.index);
  const request: SnapshotRequest = { type: 'snapshot', from: state.id, to, term: state.term, snapshot };
  state.sendNow(request);
}

// Requests that a follower handles.

export function handleAppend(state: RaftState, request: AppendRequest): void {
  const { log } = state;
  if (request.prevIndex < log.committed) {
    // Everything through `committed` is known to match, but later entries may be new.
    const known = request.entries.filter(({ index }) => index > log.committed);
    if (known[0]?.index === log.committed + 1) accept(state, request, known);
    else replyMatched(state, request.from, log.committed);
    return;
  }
  if (log.termOf(request.prevIndex) === request.prevTerm) {
    accept(state, request, request.entries);
    return;
  }
  const hint = log.findConflict(request.prevIndex, request.prevTerm);
  replyRejected(state, request.from, request.prevIndex, hint.index, hint.term);
}

function accept(state: RaftState, request: AppendRequest, entries: readonly Entry[]): void {
  state.log.merge(entries);
  const matched = request.prevIndex + request.entries.length;
  state.log.commitTo(Math.min(request.commit, matched));
  replyMatched(state, request.from, matched);
}

export function handleHeartbeat(state: RaftState, request: Heartbeat): void {
  // The leader's commit index in a heartbeat never exceeds this follower's match index, so it is safe to commit.
  state.log.commitTo(Math.min(request.commit, state.log.lastIndex));
  // This reply only confirms the leader and promises nothing that a crash could break, so it need not wait for the disk: see
  // `noVotesUntilMs`.
  const reply: HeartbeatReply = { type: 'heartbeat-reply', from: state.id, to: request.from, term: state.term, round: request.round };
  state.sendNow(reply);
}

export function handleSnapshot(state: RaftState, request: SnapshotRequest): void {
  const { log } = state;
  const { snapshot } = request;
  if (snapshot.index > log.committed && log.termOf(snapshot.index) === snapshot.term) log.commitTo(snapshot.index);
  else if (snapshot.index > log.committed) state.restoreFrom(snapshot);
  replyMatched(state, request.from, log.committed);
}

/**
 * Rejects an append that was never sent: the one after the next entry. A leader answers any rejection with a probe, which carries its commit
 * index, or with a snapshot. Other servers ignore it.
 */
export function reportLogEnd(state: RaftState): void {
  const { id, leader, log } = state;
  for (const to of leader === undefined ? membersOf(log.membership) : [leader]) {
    if (to !== id) replyRejected(state, to, log.lastIndex + 1, log.lastIndex, 0);
  }
}

export function replyRejected(state: RaftState, to: NodeId, index: number, hintIndex: number, hintTerm: number): void {
  state.sendWhenDurable({ type: 'append-reply', from: state.id, to, term: state.term, index, rejected: true, hintIndex, hintTerm });
}

function replyMatched(state: RaftState, to: NodeId, index: number): void {
  const reply: AppendReply = {
    type: 'append-reply',
    from: state.id,
    to,
    term: state.term,
    index,
    rejected: false,
    hintIndex: 0,
    hintTerm: 0,
  };
  state.sendWhenDurable(reply);
}

// Replies that the leader handles.

export function handleAppendReply(state: RaftState, reply: AppendReply): void {
  const progress = mustLead(state).progress.get(reply.from);
  if (progress === undefined) return;
  if (reply.rejected) {
    const { index } = reply.hintTerm > 0 ? state.log.findConflict(reply.hintIndex, reply.hintTerm) : { index: reply.hintIndex };
    if (!progress.rejected(reply.index, index) || progress.state === 'snapshot') return;
    const shortcut = state.deps.shortcutFrom?.(progress.next - 1);
    if (shortcut === undefined) sendAppend(state, reply.from);
    else sendSnapshot(state, reply.from, progress, shortcut);
    return;
  }
  if (reply.index > state.log.lastIndex) return;
  const isNews = progress.acknowledged(reply.index);
  if (progress.state === 'probe') progress.becomeReplicate();
  else if (progress.state === 'snapshot' && progress.match >= Math.max(progress.snapshotIndex, state.log.firstIndex - 1))
    progress.becomeReplicate();
  if (isNews && maybeCommit(state)) broadcastAppend(state);
  // The follower may not know the latest commit index: its limit allowed no append when the index changed.
  else sendAppend(state, reply.from, progress.sentCommit < state.log.committed);
  maybeTransfer(state, reply.from);
}

export function handleHeartbeatReply(state: RaftState, reply: HeartbeatReply): void {
  const leadership = mustLead(state);
  const progress = leadership.progress.get(reply.from);
  if (progress === undefined || reply.round > leadership.round) return;
  recordRound(leadership, progress, reply);
  renewLease(state);
  progress.heartbeatAnswered(state.options.maxInflight, state.options.maxInflightBytes);
  if (progress.match < state.log.lastIndex || progress.state === 'probe') sendAppend(state, reply.from);
  answerReads(state);
}

function recordRound(leadership: Leadership, progress: Progress, { from, round }: HeartbeatReply): void {
  if (round <= progress.round) return;
  progress.round = round;
  if (round === leadership.round) leadership.answeredBy.push(from);
  // The send time of a round that is no longer kept is older than all that are, so the last known one remains.
  progress.roundSentMs = leadership.rounds.findLast((sent) => sent.round === round)?.sentMs ?? progress.roundSentMs;
}

/** Counts the leader's own log towards a commit as far as it is durable. */
export function countOwnEntries(state: RaftState): void {
  const progress = state.leadership?.progress.get(state.id);
  if (progress === undefined) return;
  progress.match = Math.max(progress.match, state.log.stable);
  progress.next = progress.match + 1;
  if (maybeCommit(state)) broadcastAppend(state);
}

/**
 * Commits entries that a quorum has stored. Only entries of the current term are committed by counting (Raft 5.4.2). Returns whether the
 * commit index has increased.
 */
function maybeCommit(state: RaftState): boolean {
  const { log } = state;
  const leadership = mustLead(state);
  const index = quorumValue(log.membership, (id) => leadership.progress.get(id)?.match ?? 0);
  if (index <= log.committed || log.termOf(index) !== state.term) return false;
  for (const entry of log.slice(log.committed + 1, index)) leadership.uncommittedBytes -= entryBytes(entry);
  leadership.uncommittedBytes = Math.max(0, leadership.uncommittedBytes);
  log.commitTo(index);
  answerReads(state);
  membershipCommitted(state);
  return true;
}

/** Starts tracking new members and stops tracking removed ones. */
function membershipChanged(state: RaftState): void {
  const { log } = state;
  const { progress } = mustLead(state);
  const members = new Set(membersOf(log.membership));
  for (const id of members) if (!progress.has(id)) progress.set(id, new Progress(log.lastIndex + 1, state.nowMs));
  for (const id of progress.keys()) {
    if (members.has(id)) continue;
    // Send a last append, so that the removed server learns of its removal.
    if (id !== state.id) sendAppend(state, id, false);
    progress.delete(id);
  }
  renewLease(state);
}

/** Starts the second phase of a joint change. A leader that was removed steps down once that phase is committed (thesis 4.2.2). */
function membershipCommitted(state: RaftState): void {
  const { log } = state;
  if (log.membershipIndex > log.committed) return;
  if (isJoint(log.membership)) appendOwn(state, [{ kind: 'membership', data: encodeMembership(leaveJoint(log.membership)) }]);
  else if (!isVoter(log.membership, state.id)) state.mustStepDown = true;
}

export function maybeTransfer(state: RaftState, to: NodeId): void {
  const leadership = mustLead(state);
  if (leadership.transfer?.to !== to || leadership.progress.get(to)?.match !== state.log.lastIndex) return;
  leadership.transfer.called = true;
  state.sendNow({ type: 'timeout-now', from: state.id, to, term: state.term });
}
