import type { MethodDefinition, ServerDuplexStream } from '@grpc/grpc-js';
import type { Clock, Logger, Metrics, Random } from '@lictor/base';
import type { CallOptions, QueryMeta } from '@lictor/protocol/internal';
import type { ListEdits } from './list-edits.ts';

const same = (bytes: Buffer): Buffer => bytes;

/**
 * Calls between servers, in frames of records in both directions. The callee's first frame has no records; it tells that calls are accepted.
 * When the stream fails before it, no call was carried out.
 */
export const CALLS: MethodDefinition<Buffer, Buffer> = {
  path: '/lictor.rpc.v1.Rpc/Calls',
  requestStream: true,
  responseStream: true,
  requestSerialize: same,
  requestDeserialize: same,
  responseSerialize: same,
  responseDeserialize: same,
};

/** Calls of client agents, which any server answers, by forwarding them to the leader when necessary. */
export const AGENT_CALLS: MethodDefinition<Buffer, Buffer> = { ...CALLS, path: '/lictor.rpc.v1.Rpc/AgentCalls' };

/** WAN gossip of servers that reach this one through a mesh gateway. */
export const GOSSIP_CALLS: MethodDefinition<Buffer, Buffer> = { ...CALLS, path: '/lictor.rpc.v1.Rpc/GossipCalls' };

/** Calls of agents without a client certificate, on connections that begin with `ENROLL_PREFACE`. */
export const ENROLL_CALLS: MethodDefinition<Buffer, Buffer> = { ...CALLS, path: '/lictor.rpc.v1.Rpc/EnrollCalls' };

/** The first byte of a connection on which TLS without a client certificate follows. Consul calls it `RPCTLSInsecure`. */
export const ENROLL_PREFACE = 0x07;

/** The id of the cluster to which the caller expects the callee to belong. */
export const CLUSTER_METADATA = 'lictor-cluster';

/** Sent when the callee ends the stream: the id of the last call that it has begun. Later calls were not carried out. */
export const LAST_CALL_METADATA = 'lictor-last-call';

/** The methods whose value is a transfer: a function that moves one part with each call. */
export const TRANSFER_METHODS: ReadonlySet<string> = new Set(['Snapshot.Download', 'Snapshot.Upload']);

/**
 * The method of a call that moves one part of a transfer. Its request has the id of the call that has opened the transfer on the same stream,
 * and the part. A `cancel` with that id ends the transfer.
 */
export const TRANSFER_PART = 'Transfer.Part';

/**
 * The method of a call that waits for the changes of all subscriptions of its stream. A subscription has the id of the read that has opened it,
 * and a `cancel` with that id ends it. The caller has one such call at a time, so changes arrive in order, and merge while it is slow.
 */
export const NEXT_CHANGES = 'Subscriptions.Next';

/** The reply to a read that has opened a subscription. The answer is its first change. */
export const SUBSCRIBED = 'subscribed';

/**
 * The end of a subscription, a whole answer, or an answer in terms of the last one of the subscription `baseId`. Without edits it is that
 * same answer.
 */
export type SubscriptionChange =
  | readonly [id: number]
  | readonly [id: number, meta: QueryMeta, value: unknown]
  | readonly [id: number, meta: QueryMeta, baseId: number, edits: ListEdits | null];

/** Kinds of records. The caller sends `request` and `cancel`, the callee `reply` and `error`. */
export const KIND = { request: 1, reply: 2, error: 3, cancel: 4 } as const;
export type Kind = (typeof KIND)[keyof typeof KIND];

/** The callee's end of a stream. */
export type ServerRpcStream = ServerDuplexStream<Buffer, Buffer>;

export interface ServerRpcDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** The source of jitter for the pauses before a reconnect. Default: the operating system's. */
  readonly random?: Random;
}

export interface ServerRpcCall {
  readonly method: string;
  /** The request, decoded but not validated. */
  readonly request: unknown;
  /** The signal aborts when the caller cancels the call or disconnects. */
  readonly options: CallOptions;
}

/**
 * Carries out a call and resolves with the whole reply.
 * @throws LictorError The caller gets it with the same code and message.
 */
export type ServerRpcHandler = (call: ServerRpcCall) => Promise<unknown>;
