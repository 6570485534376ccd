import { isObject } from '@lictor/base';
import { RaftError } from './errors.ts';
import type { Membership, NodeId } from './entry.ts';

/** The change of one server's role. `voter` also promotes a learner, `learner` also demotes a voter, and `none` removes the server. */
export interface MembershipChange {
  readonly id: NodeId;
  readonly to: 'voter' | 'learner' | 'none';
  /** The server's `ip:port`. Default: the address that the membership already has. */
  readonly address?: string;
}

export const EMPTY_MEMBERSHIP: Membership = { voters: [], outgoing: [], learners: [], demoted: [], addresses: {} };

/**
 * Returns the membership that results from these changes. Changes of voters are always joint, however many there are, which avoids the bug
 * of single-server changes (Ongaro, raft-dev 2015). Changes of learners need no second phase.
 * @throws RaftError `invalid-membership`
 */
export function changeMembership(current: Membership, changes: readonly MembershipChange[]): Membership {
  if (isJoint(current)) throw new RaftError('membership-pending', 'a membership change is still under way');
  const voters = new Set(current.voters);
  const learners = new Set(current.learners);
  for (const { id, to } of changes) {
    if (id === '') throw new RaftError('invalid-membership', 'a server needs an id');
    voters.delete(id);
    learners.delete(id);
    if (to === 'voter') voters.add(id);
    if (to === 'learner') learners.add(id);
  }
  if (voters.size === 0) throw new RaftError('invalid-membership', 'no voter would remain');
  const sameVoters = voters.size === current.voters.length && current.voters.every((id) => voters.has(id));
  const addresses = addressesOf(current, changes);
  if (sameVoters) return withoutUnusedAddresses({ ...EMPTY_MEMBERSHIP, voters: current.voters, learners: sorted(learners), addresses });
  // A voter of the outgoing majority must not be a learner at the same time.
  const demoted = [...learners].filter((id) => current.voters.includes(id));
  return withoutUnusedAddresses({
    voters: sorted(voters),
    outgoing: current.voters,
    learners: sorted([...learners].filter((id) => !demoted.includes(id))),
    demoted: sorted(demoted),
    addresses,
  });
}

/** Returns the membership of the second phase, without the outgoing voters. */
export function leaveJoint(joint: Membership): Membership {
  const learners = sorted([...joint.learners, ...joint.demoted]);
  return withoutUnusedAddresses({ ...EMPTY_MEMBERSHIP, voters: joint.voters, learners, addresses: joint.addresses });
}

function addressesOf(current: Membership, changes: readonly MembershipChange[]): Record<NodeId, string> {
  const addresses = new Map(Object.entries(current.addresses));
  for (const { id, address } of changes) if (address !== undefined) addresses.set(id, address);
  // Unlike an assignment, `fromEntries` treats `__proto__` as an ordinary key.
  return Object.fromEntries(addresses);
}

function withoutUnusedAddresses(membership: Membership): Membership {
  return { ...membership, addresses: Object.fromEntries(memberAddresses(membership)) };
}

/** Returns the members that have an address, with that address. */
export function memberAddresses(membership: Membership): (readonly [NodeId, string])[] {
  const { addresses } = membership;
  return membersOf(membership).flatMap((id) => (Object.hasOwn(addresses, id) ? [[id, addresses[id] ?? ''] as const] : []));
}

export function isJoint(membership: Membership): boolean {
  return membership.outgoing.length > 0;
}

/** Whether votes and acknowledgements of `id` count. */
export function isVoter({ voters, outgoing }: Membership, id: NodeId): boolean {
  return voters.includes(id) || outgoing.includes(id);
}

/** Whether `id` can lead without any other server, and no other server can lead. */
export function isSoleVoter({ voters, outgoing }: Membership, id: NodeId): boolean {
  return outgoing.length === 0 && voters.length === 1 && voters[0] === id;
}

/** All servers that receive the log, sorted. */
export function membersOf({ voters, outgoing, learners, demoted }: Membership): readonly NodeId[] {
  return sorted(new Set([...voters, ...outgoing, ...learners, ...demoted]));
}

export function encodeMembership(membership: Membership): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(membership));
}

/** @throws RaftError `corrupt` */
export function decodeMembership(bytes: Uint8Array): Membership {
  try {
    const value: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
    if (isMembership(value)) {
      const { voters, outgoing, learners, demoted, addresses } = value;
      return { voters, outgoing, learners, demoted, addresses };
    }
  } catch {
    // Falls through to the error below.
  }
  throw new RaftError('corrupt', 'a membership entry cannot be read');
}

function isMembership(value: unknown): value is Membership {
  if (!isObject(value)) return false;
  return ['voters', 'outgoing', 'learners', 'demoted'].every((name) => isIdList(value[name])) && isAddressMap(value['addresses']);
}

function isAddressMap(value: unknown): boolean {
  return typeof value === 'object' && value !== null && Object.values(value).every((address) => typeof address === 'string');
}

function isIdList(value: unknown): value is NodeId[] {
  return Array.isArray(value) && value.every((id) => typeof id === 'string' && id !== '');
}

function sorted(ids: Iterable<NodeId>): NodeId[] {
  return [...ids].sort();
}
