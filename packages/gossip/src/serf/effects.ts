import type { PendingEffects, SwimEffects } from '../swim/index.ts';
import type { MembershipEvent, QueryResponse, UserEvent } from '../types.ts';

/** A query of another member or of this one. */
export interface IncomingQuery {
  /** Identifies the query in `respond`. */
  readonly token: number;
  readonly name: string;
  readonly payload: Uint8Array;
  readonly from: string;
  /** Later answers are ignored. */
  readonly deadlineMs: number;
}

export type SerfEvent =
  | { readonly type: 'membership'; readonly event: MembershipEvent }
  | { readonly type: 'user-event'; readonly event: UserEvent }
  | { readonly type: 'query'; readonly query: IncomingQuery }
  | { readonly type: 'response'; readonly id: number; readonly response: QueryResponse }
  | { readonly type: 'ack'; readonly id: number; readonly from: string }
  /** The query has timed out, or every living member has answered. */
  | { readonly type: 'query-done'; readonly id: number }
  /** Most of the pool knows another member by the name of this one. */
  | { readonly type: 'name-lost' }
  /** This member has left, and the others had time to learn of it. */
  | { readonly type: 'departed' };

export interface SerfEffects extends SwimEffects {
  readonly serf: readonly SerfEvent[];
}

/** The current state of the core, for metrics. */
export interface SerfStats {
  /** The local health score; 0 is healthy. */
  readonly health: number;
  /** The number of members by status. */
  readonly members: Readonly<Record<string, number>>;
  /** The Lamport clocks. */
  readonly times: { readonly member: number; readonly event: number; readonly query: number };
  /** The number of messages that wait to be broadcast. */
  readonly queues: { readonly members: number; readonly intents: number; readonly events: number; readonly queries: number };
  readonly coordinateResets: number;
}

export type PendingSerfEffects = PendingEffects & { serf: SerfEvent[] };

export function noSerfEffects(): PendingSerfEffects {
  return { datagrams: [], streams: [], replies: [], notices: [], events: [], serf: [] };
}
