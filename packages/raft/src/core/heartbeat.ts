import type { NodeId } from './entry.ts';
import type { Heartbeat } from './message.ts';
import { countVotes } from './quorum.ts';
import { mustLead, type RaftState } from './state.ts';

/** The number of recent heartbeat rounds whose send times are kept to compute the lease. */
const MAX_ROUNDS = 64;
/** Reads count as frequent when a round follows the previous one within this part of the heartbeat interval. */
const FREQUENT_FRACTION = 1 / 10;

export function broadcastHeartbeat(state: RaftState): void {
  const leadership = mustLead(state);
  leadership.nextHeartbeatMs = state.nowMs + state.options.heartbeatMs;
  startRound(state, leadership.progress);
}

/**
 * Starts a round for reads. While they are frequent it goes only to the quorum that was first to answer the previous round, because further
 * answers would confirm nothing. The next tick asks all followers, so one that fails holds reads up for no longer than that.
 */
export function startReadRound(state: RaftState): void {
  const previousMs = mustLead(state).rounds.at(-1)?.sentMs ?? -Infinity;
  const quorum = state.nowMs - previousMs < state.options.heartbeatMs * FREQUENT_FRACTION ? fastestQuorum(state) : undefined;
  if (quorum === undefined) broadcastHeartbeat(state);
  else startRound(state, quorum);
}

function fastestQuorum(state: RaftState): ReadonlyMap<NodeId, boolean> | undefined {
  const servers = new Map([[state.id, true]]);
  for (const id of mustLead(state).answeredBy) {
    if (countVotes(state.log.membership, servers.set(id, true)) === 'won') return servers;
  }
  return undefined;
}

function startRound(state: RaftState, receivers: { has(id: NodeId): boolean }): void {
  const leadership = mustLead(state);
  leadership.round++;
  leadership.answeredBy = [];
  leadership.rounds.push({ round: leadership.round, sentMs: state.nowMs });
  if (leadership.rounds.length > MAX_ROUNDS) leadership.rounds.shift();
  for (const [to, progress] of leadership.progress) {
    if (to === state.id || !receivers.has(to)) continue;
    const commit = Math.min(progress.match, state.log.committed);
    const heartbeat: Heartbeat = { type: 'heartbeat', from: state.id, to, term: state.term, commit, round: leadership.round };
    state.sendNow(heartbeat);
  }
}
