import { parseHostPortOr } from '@lictor/base';

/** The status of a member in Serf's terms, as `members` shows it. A suspected member is still `alive` until its failure is certain. */
export type MemberStatus = 'alive' | 'leaving' | 'left' | 'failed';

/**
 * A member of a gossip pool. Gossip creates these objects, and all parts of an agent share them. They are immutable: a change of a member
 * gives a new object.
 */
export interface Member {
  /** The member's name, which is unique in the pool. */
  readonly name: string;
  /** A UUID that stays the same for the node's life, even if its name or address changes. Empty if the member has none. */
  readonly id: string;
  /** The `ip:port` at which others reach the member, by datagrams and streams. */
  readonly address: string;
  /** The metadata that the member advertises. Agents use the names of Consul's tags, such as `role`, `dc` and `port`. */
  readonly tags: Readonly<Record<string, string>>;
  readonly status: MemberStatus;
  /** The version of the gossip protocol that the member uses. */
  readonly protocolVersion: number;
}

/** The tags in which a server advertises its ports. */
export type PortTag = 'port' | 'grpc_port' | 'grpc_tls_port' | 'wan_join_port';

export function isServerMember({ tags }: Pick<Member, 'tags'>): boolean {
  return tags['role'] === 'consul';
}

/** The IP address of a member. */
export function hostOfMember({ address }: Pick<Member, 'address'>): string {
  return parseHostPortOr(address, 0).host;
}

/** Reads a port from a member's tags. Returns 0 when the tag holds none. */
export function portOfMember({ tags }: Pick<Member, 'tags'>, tag: PortTag): number {
  const port = Number(tags[tag] ?? 0);
  return Number.isInteger(port) && port > 0 && port < 65_536 ? port : 0;
}
