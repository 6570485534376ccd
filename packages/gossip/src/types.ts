import type { Member } from '@lictor/protocol/internal';

export type { Member, MemberStatus } from '@lictor/protocol/internal';

export type MembershipEvent =
  | { readonly type: 'join' | 'leave' | 'failed' | 'update'; readonly member: Member }
  /** The member was removed from the list after it had left or failed. */
  | { readonly type: 'reap'; readonly member: Member }
  /** Another member claimed a name or node id that already has an owner, and was refused. */
  | { readonly type: 'conflict'; readonly known: Member; readonly claimedBy: string; readonly what: 'name' | 'id' };

/** An event that reaches every member at most once, in no particular order. */
export interface UserEvent {
  /** The Lamport time. Of two events with the same name, the later one counts. */
  readonly time: number;
  readonly name: string;
  readonly payload: Uint8Array;
  /** Of several such events with the same name that arrive together, only the last is delivered. */
  readonly coalesce: boolean;
}

export interface JoinResult {
  /** The number of members that answered. */
  readonly joined: number;
  readonly failures: readonly { readonly address: string; readonly error: Error }[];
}

/** A network coordinate in seconds (Dabek and others, Vivaldi; Ledlie and others for `adjustment`). */
export interface Coordinate {
  readonly vec: readonly number[];
  readonly error: number;
  readonly adjustment: number;
  readonly height: number;
}

export interface QueryRequest {
  readonly name: string;
  readonly payload: Uint8Array;
  /** Only these members answer; all if undefined. */
  readonly nodes?: readonly string[];
  /** Only members answer whose tags all match these regular expressions. */
  readonly tags?: Readonly<Record<string, string>>;
  /** The timeout of the query. By default it depends on the size of the pool (gossip interval x log10(n+1) x 16). */
  readonly timeoutMs?: number;
}

export interface QueryResponse {
  readonly from: string;
  readonly payload: Uint8Array;
}
