import type { ServerMember } from '../cluster/directory.ts';
import { decideRemovals } from './removals.ts';
import { isOfAnotherCluster } from './track.ts';
import type { Change, Assessment } from './types.ts';

/** The time after which a running server that an operator has removed is added again. Consul's leader adds it after the same time. */
export const REMOVED_HOLD_MS = 60_000;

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
