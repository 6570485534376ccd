import type { Address, AliveMessage, MemberRecord, Message, StreamMessage } from './message.ts';

/** A member as SWIM knows it. */
export interface NodeView extends Omit<MemberRecord, 'node'> {
  readonly name: string;
}

export interface Datagram {
  readonly to: Address;
  readonly messages: readonly Message[];
}

/** A request on a new stream. The driver passes the answer to `streamAnswered`, or calls `streamFailed`. */
export interface StreamRequest {
  readonly id: number;
  readonly to: Address;
  readonly message: StreamMessage;
  readonly timeoutMs: number;
}

/** The answer to a stream that a peer has opened. */
export interface StreamReply {
  readonly exchange: number;
  readonly message: StreamMessage;
}

export type SwimEvent =
  | { readonly type: 'join' | 'leave' | 'failed' | 'update'; readonly node: NodeView }
  /** A claim was refused because a living member owns the name or the id. */
  | { readonly type: 'conflict'; readonly known: NodeView; readonly claim: AliveMessage; readonly what: 'name' | 'id' }
  /** A direct probe was answered. */
  | { readonly type: 'rtt'; readonly node: NodeView; readonly rttMs: number; readonly payload: Uint8Array }
  | { readonly type: 'app'; readonly from: Address; readonly payload: Uint8Array }
  /** `isReconnect` is true when the peer was considered dead until this exchange. */
  | { readonly type: 'app-state'; readonly join: boolean; readonly isReconnect?: boolean; readonly payload: Uint8Array };

/** Information for logs and metrics. The protocol does not depend on it. */
export type Notice =
  | { readonly type: 'suspected' | 'refuted' | 'probe-failed' | 'stream-only'; readonly node: string; readonly by: string }
  | { readonly type: 'timed-out'; readonly node: string; readonly confirmations: number; readonly expected: number }
  | { readonly type: 'probed'; readonly node: string; readonly tookMs: number }
  | { readonly type: 'health'; readonly score: number }
  | { readonly type: 'not-accepted'; readonly node: string; readonly reason: string }
  | { readonly type: 'merge-refused'; readonly peer: string; readonly reason: string }
  | { readonly type: 'degraded-probe' | 'malformed-app' }
  | { readonly type: 'dropped'; readonly what: 'rumour' | 'relay' | 'member' };

/** What the driver has to do since the last call, in order. */
export interface SwimEffects {
  readonly datagrams: readonly Datagram[];
  readonly streams: readonly StreamRequest[];
  readonly replies: readonly StreamReply[];
  readonly events: readonly SwimEvent[];
  readonly notices: readonly Notice[];
}

/** Effects while the core collects them. */
export type PendingEffects = { [Kind in keyof SwimEffects]: SwimEffects[Kind][number][] };

export function noEffects(): PendingEffects {
  return { datagrams: [], streams: [], replies: [], events: [], notices: [] };
}
