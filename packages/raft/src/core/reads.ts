import { startReadRound } from './heartbeat.ts';
import { quorumValue } from './quorum.ts';
import { type Leadership, mustLead, type RaftState } from './state.ts';

/**
 * Starts a ReadIndex read (thesis 6.4). It sees everything that was committed before it, once a quorum has answered a heartbeat round that
 * began after it. All reads that wait for a round share it.
 */
export function startRead(state: RaftState, id: number): void {
  const leadership = state.leadership;
  if (leadership === undefined) {
    state.answerRead({ id, index: undefined });
    return;
  }
  const inFlight = confirmedRound(state) < leadership.round;
  const index = isTermCommitted(state) ? state.log.committed : 0;
  leadership.reads.push({ id, index, round: leadership.round + 1 });
  if (!inFlight) startReadRound(state);
  answerReads(state);
}

/**
 * Whether this leader can answer reads alone now. No other leader can be elected before the lease ends (thesis 6.4.1), except the target of
 * a leadership transfer.
 */
export function hasLease(state: RaftState): boolean {
  const leadership = state.leadership;
  if (leadership === undefined || leadership.transfer !== undefined || leadership.leaseInvalidated) return false;
  return state.nowMs < leadership.leaseUntilMs && isTermCommitted(state);
}

/**
 * Recomputes the lease, which counts from the send time of the latest heartbeat round that a quorum has answered. Call this after each
 * reply and each membership change.
 */
export function renewLease(state: RaftState): void {
  const leadership = mustLead(state);
  const since = quorumValue(state.log.membership, (id) =>
    id === state.id ? Infinity : (leadership.progress.get(id)?.roundSentMs ?? -Infinity),
  );
  leadership.leaseUntilMs = since + state.options.leaseMs;
}

/** Answers the reads whose round a quorum has confirmed. Call this after each heartbeat reply and each commit. */
export function answerReads(state: RaftState): void {
  const leadership = state.leadership;
  if (leadership === undefined || leadership.reads.length === 0) return;
  answerConfirmed(state, leadership);
  const needNextRound = leadership.reads.some((read) => read.round > leadership.round);
  // Start the next round even if nothing of this term is committed yet, so that the reads then wait only for that commit.
  if (!needNextRound || confirmedRound(state) < leadership.round) return;
  startReadRound(state);
  // A sole voter gets no replies, so its round is confirmed at once.
  answerConfirmed(state, leadership);
}

function answerConfirmed(state: RaftState, leadership: Leadership): void {
  if (!isTermCommitted(state)) return;
  const confirmed = confirmedRound(state);
  leadership.reads = leadership.reads.filter((read) => {
    // The read began before this leader knew the commit index. The current one is certainly high enough.
    if (read.index === 0) read.index = state.log.committed;
    if (read.round > confirmed) return true;
    state.answerRead({ id: read.id, index: read.index });
    return false;
  });
}

/** Fails the pending reads when this server no longer leads, so that they can be sent to another server. */
export function failReads(state: RaftState): void {
  for (const { id } of state.leadership?.reads ?? []) state.answerRead({ id, index: undefined });
  if (state.leadership !== undefined) state.leadership.reads = [];
}

function confirmedRound(state: RaftState): number {
  const leadership = state.leadership;
  if (leadership === undefined) return 0;
  return quorumValue(state.log.membership, (id) => (id === state.id ? leadership.round : (leadership.progress.get(id)?.round ?? 0)));
}

function isTermCommitted(state: RaftState): boolean {
  return state.log.committed >= (state.leadership?.firstIndex ?? Infinity);
}
