import type { Coordinate, Member } from '@lictor/protocol/internal';

/** The fields of a gossip pool's member that the agent reads. */
export type PoolMember = Pick<Member, 'name' | 'address' | 'tags' | 'status'>;

export interface PoolJoin {
  /** The number of members that answered. */
  readonly joined: number;
  readonly failures: readonly { readonly address: string; readonly error: Error }[];
}

export interface PoolEvent {
  /** The event's Lamport time. */
  readonly time: number;
  readonly name: string;
  readonly payload: Uint8Array;
}

/** A network coordinate in seconds, as gossip measures it. */
export interface PoolCoordinate {
  readonly vec: readonly number[];
  readonly error: number;
  readonly adjustment: number;
  readonly height: number;
}

/** The agent's view of a gossip pool, LAN or WAN. `GossipPool` of `@lictor/gossip` implements it. */
export interface AgentPool {
  /** All members, with this agent. */
  members(): readonly PoolMember[];
  /** Calls `listener` after each change of the members, with the name of a member that was pruned or reaped; returns the unsubscriber. */
  onChange(listener: (removed?: string) => void): () => void;
  /** Joins the members at these addresses (`host:port`). A failed address does not reject the promise. */
  join(addresses: readonly string[]): Promise<PoolJoin>;
  /** Makes a member leave, and removes it at once with `prune`. */
  forceLeave(name: string, options: { readonly prune: boolean }): void;
  /** Sends an event to all members, including this one. @throws Error when it is too large */
  sendUserEvent(name: string, payload: Uint8Array): void;
  onUserEvent(listener: (event: PoolEvent) => void): () => void;
  /** This agent's network coordinate, in gossip's form or in that of the API. */
  coordinate(): PoolCoordinate | Coordinate;
  /** Serf's counters with the names of `lictor info`. */
  stats(): Readonly<Record<string, number>>;
}

/** The agent's pools; undefined for an agent without gossip. */
export interface AgentPools {
  readonly lan?: AgentPool;
  readonly wan?: AgentPool;
}
