import type { ServerMember } from '../cluster/directory.ts';
import { isOfAnotherCluster, isVoter } from './track.ts';
import type { Assessment, Change, RemovalReason, TrackedServer } from './types.ts';

/** The time after which a running server that an operator has removed is added again. Consul's leader adds it after the same time. */
export const REMOVED_HOLD_MS = 60_000;

/** How long a server may be in Raft and not in the directory. The directory is empty after a start, and fills with the servers' heartbeats. */
export const UNKNOWN_GRACE_MS = 60_000;

type Removal = Extract<Change, { kind: 'remove' }>;
interface Candidate {
  readonly server: TrackedServer;
  readonly reason: RemovalReason;
}

/**
 * The changes that the leader has to make to Raft's membership, in order.
 *
 * 1. Removals come before additions, because an address belongs to one server at a time.
 * 2. New servers are added without a vote, and promoted once they have been healthy for `ServerStabilizationTime`. Read replicas are not.
 */
export function decideChanges(assessment: Assessment): readonly Change[] {
  const gone = decideRemovals(assessment);
  const goneIds = new Set(gone.map(({ id }) => id));
  return [...gone, ...moves(assessment, goneIds), ...additions(assessment, goneIds), ...promotions(assessment)];
}

/** Updates the addresses of servers that have returned at another one. */
function moves({ raft, members }: Assessment, gone: ReadonlySet<string>): readonly Change[] {
  return raft.flatMap((server): Change[] => {
    const member = members.find(({ id }) => id === server.ID);
    const hasMoved = member?.status === 'alive' && member.rpcAddress !== server.Address && !gone.has(server.ID);
    if (!hasMoved) return [];
    return [{ kind: 'move', id: server.ID, name: member.name, address: member.rpcAddress, isVoter: server.Voter }];
  });
}

function additions(assessment: Assessment, gone: ReadonlySet<string>): readonly Change[] {
  const { members, raft } = assessment;
  const isWanted = (member: ServerMember): boolean => {
    if (member.status !== 'alive' || raft.some(({ ID }) => ID === member.id)) return false;
    // A server with the log of another cluster cannot join; an operator has to empty its data directory.
    if (isOfAnotherCluster(member, assessment)) return false;
    return !raft.some(({ ID, Address }) => Address === member.rpcAddress && !gone.has(ID)) && !isHeld(member.id, assessment);
  };
  return members.filter(isWanted).map(({ id, name, rpcAddress }) => ({ kind: 'add', id, name, address: rpcAddress }));
}

function isHeld(id: string, { removedAtMs, nowMs }: Assessment): boolean {
  const atMs = removedAtMs.get(id);
  return atMs !== undefined && nowMs - atMs < REMOVED_HOLD_MS;
}

function promotions({ tracked, config, nowMs, watchingSinceMs }: Assessment): readonly Change[] {
  const stabilizationMs = nowMs - watchingSinceMs > config.ServerStabilizationTime * 1.1 ? config.ServerStabilizationTime : 0;
  return tracked
    .filter(({ stats }) => stats?.isReadReplica !== true)
    .filter(({ role, isHealthy, stableSinceMs }) => role === 'non-voter' && isHealthy && nowMs - stableSinceMs >= stabilizationMs)
    .map(({ id, name, address }) => ({ kind: 'promote', id, name, address }));
}

/**
 * The servers to remove from Raft.
 *
 * 1. Servers that left, or that an operator forced to leave, are removed at once.
 * 2. Of the dead voters, fewer than half of all voters are removed at a time: if they are only cut off, they must not be able to elect a leader
 *    of their own. At least `MinQuorum` voters always stay, except that a server whose successor waits at its address is removed anyway.
 *    Consul has the same rules.
 * 3. A server that answers is not dead, even when the directory lists it as failed, unless it answers as a member of another cluster.
 */
export function decideRemovals(assessment: Assessment): readonly Removal[] {
  const { tracked, config, selfId } = assessment;
  const others = tracked.filter(({ id, role }) => role !== 'none' && id !== selfId);
  const left = others.filter(({ nodeStatus }) => nodeStatus === 'left').map((server) => ({ server, reason: 'left' as const }));
  const voters = tracked.filter(isVoter).length - left.filter(({ server }) => isVoter(server)).length;
  const dead = others.flatMap((server): Candidate[] => {
    const reason = whyDead(server, assessment);
    return reason === undefined || (reason !== 'replaced' && !config.CleanupDeadServers) ? [] : [{ server, reason }];
  });
  const budget = { removable: Math.floor((voters - 1) / 2), voters };
  // Removing a server without a vote does not change the quorum, so these come first.
  const inOrder = [...dead.filter(({ server }) => !isVoter(server)), ...dead.filter(({ server }) => isVoter(server))];
  return [...left, ...inOrder.filter((candidate) => takeFromBudget(candidate, budget, config.MinQuorum))].map(toRemoval);
}

function whyDead(server: TrackedServer, { nowMs, members }: Assessment): RemovalReason | undefined {
  if (server.isForeign && server.nodeStatus === 'alive') return 'foreign';
  if (server.stats !== undefined || server.nodeStatus === 'alive' || server.nodeStatus === 'left') return undefined;
  const isReplaced = members.some(({ id, status, rpcAddress }) => status === 'alive' && id !== server.id && rpcAddress === server.address);
  if (isReplaced) return 'replaced';
  if (server.nodeStatus === 'failed') return 'failed';
  const isLongUnknown = server.unknownSinceMs !== undefined && nowMs - server.unknownSinceMs >= UNKNOWN_GRACE_MS;
  return isLongUnknown ? 'unknown' : undefined;
}

/** Whether the budget of removable voters allows this removal. If it does, the budget is reduced by it. */
function takeFromBudget({ server, reason }: Candidate, budget: { removable: number; voters: number }, minQuorum: number): boolean {
  if (!isVoter(server)) return true;
  // `MinQuorum` does not protect a replaced server, because the new server at its address can only be added after the removal.
  const least = reason === 'replaced' ? 0 : minQuorum;
  if (budget.removable < 1 || budget.voters - 1 < least) return false;
  budget.removable--;
  budget.voters--;
  return true;
}

function toRemoval({ server: { id, name }, reason }: Candidate): Removal {
  return { kind: 'remove', id, name, reason };
}
