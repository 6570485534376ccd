import type { NodeId } from './entry.ts';
import { broadcastHeartbeat } from './heartbeat.ts';
import type { VoteReply, VoteRequest } from './message.ts';
import { Progress } from './progress.ts';
import { membersOf } from './membership.ts';
import { countVotes } from './quorum.ts';
import { failReads, renewLease } from './reads.ts';
import { appendOwn } from './replication.ts';
import type { RaftState } from './state.ts';

export function becomeFollower(state: RaftState, term: number, leader: NodeId | undefined): void {
  failReads(state);
  state.setTerm(term, term > state.term ? undefined : state.vote);
  state.role = 'follower';
  state.leader = leader;
  state.leadership = undefined;
  state.votes.clear();
  resetElectionDeadline(state);
}

/** Draws a deadline between one and two election timeouts, so that two servers rarely campaign at once (Raft 5.2). */
export function resetElectionDeadline(state: RaftState): void {
  const { electionTimeoutMs } = state.options;
  state.electionDeadlineMs = state.nowMs + electionTimeoutMs * (1 + state.deps.random.float());
}

/** Asks whether an election could be won without increasing the term (thesis 9.6). */
export function startPreVote(state: RaftState): void {
  if (!canCampaign(state)) return;
  state.role = 'pre-candidate';
  state.leader = undefined;
  sendVoteRequests(state, { preVote: true, transfer: false });
  tallyVotes(state);
}

export function startElection(state: RaftState, transfer: boolean): void {
  if (!canCampaign(state)) return;
  state.setTerm(state.term + 1, state.id);
  state.role = 'candidate';
  state.leader = undefined;
  sendVoteRequests(state, { preVote: false, transfer });
}

/** Counts a candidate's vote for itself only once it is durable: a server that forgot it in a crash could vote for another candidate. */
export function countOwnVote(state: RaftState, term: number): void {
  if (state.role !== 'candidate' || state.term !== term || state.votes.has(state.id)) return;
  state.votes.set(state.id, true);
  tallyVotes(state);
}

export function handleVoteRequest(state: RaftState, request: VoteRequest): void {
  const { from, term, preVote, lastIndex, lastTerm } = request;
  const mayVote = preVote
    ? term > state.term
    : term === state.term && (state.vote === undefined ? state.leader === undefined : state.vote === from);
  const granted = mayVote && state.log.isUpToDate(lastIndex, lastTerm);
  if (granted && !preVote) {
    state.setTerm(term, from);
    resetElectionDeadline(state);
  }
  // A granted pre-vote carries the requested term, a refusal our own, so that a candidate with an outdated term learns the current one.
  const reply: VoteReply = { type: 'vote-reply', from: state.id, to: from, term: granted ? term : state.term, preVote, granted };
  if (preVote) state.sendNow(reply);
  else state.sendWhenDurable(reply);
}

export function handleVoteReply(state: RaftState, reply: VoteReply): void {
  const expected = reply.preVote ? 'pre-candidate' : 'candidate';
  const isForUs = reply.preVote ? !reply.granted || reply.term === state.term + 1 : reply.term === state.term;
  if (state.role !== expected || !isForUs || state.votes.has(reply.from)) return;
  state.votes.set(reply.from, reply.granted);
  tallyVotes(state);
}

/**
 * Whether a vote request must be ignored because a leader is alive. This keeps servers that were partitioned or removed from disrupting the
 * cluster (thesis 4.2.3). Requests that the leader asked for itself, by a transfer, are exempt.
 */
export function isLeaderAlive(state: RaftState): boolean {
  if (state.role === 'leader' || state.nowMs < state.noVotesUntilMs) return true;
  return state.leader !== undefined && state.nowMs - state.leaderHeardMs < state.options.electionTimeoutMs;
}

function canCampaign(state: RaftState): boolean {
  resetElectionDeadline(state);
  return state.role !== 'leader' && state.canCampaign;
}

function sendVoteRequests(state: RaftState, { preVote, transfer }: Pick<VoteRequest, 'preVote' | 'transfer'>): void {
  state.votes.clear();
  // A pre-vote promises nothing, so its votes need not be durable.
  if (preVote) state.votes.set(state.id, true);
  const { log } = state;
  const term = preVote ? state.term + 1 : state.term;
  for (const to of votersOf(state)) {
    if (to === state.id) continue;
    const { lastIndex, lastTerm } = log;
    const request: VoteRequest = { type: 'vote', from: state.id, to, term, preVote, transfer, lastIndex, lastTerm };
    // Wait until the new term is durable: a server that restarted in the older term could win the same term again with another log.
    if (preVote) state.sendNow(request);
    else state.sendWhenDurable(request);
  }
}

function votersOf({ log }: RaftState): readonly NodeId[] {
  const { voters, outgoing } = log.membership;
  return [...new Set([...voters, ...outgoing])].sort();
}

function tallyVotes(state: RaftState): void {
  const result = countVotes(state.log.membership, state.votes);
  if (result === 'won') {
    if (state.role === 'pre-candidate') startElection(state, false);
    else becomeLeader(state);
  } else if (result === 'lost') {
    becomeFollower(state, state.term, undefined);
  }
}

function becomeLeader(state: RaftState): void {
  const { log, nowMs } = state;
  state.role = 'leader';
  state.leader = state.id;
  state.votes.clear();
  const progress = new Map<NodeId, Progress>();
  for (const id of membersOf(log.membership)) progress.set(id, new Progress(log.lastIndex + 1, nowMs));
  state.leadership = {
    progress,
    firstIndex: log.lastIndex + 1,
    leaseUntilMs: -Infinity,
    leaseInvalidated: false,
    round: 0,
    rounds: [],
    answeredBy: [],
    reads: [],
    transfer: undefined,
    uncommittedBytes: 0,
    nextHeartbeatMs: nowMs,
  };
  renewLease(state);
  appendOwn(state, [{ kind: 'noop', data: new Uint8Array() }]);
  broadcastHeartbeat(state);
}
