import type { Clock, Logger, Metrics, Random } from '@lictor/base';
import type { Authorizer } from '@lictor/mesh/internal';
import type { CallOptions, ReadMethod, RpcRequest, RpcValue, Secret, WriteMethod } from '@lictor/protocol/internal';
import type { Applied } from '../consensus/types.ts';
import type { ReadContext } from '../queries/acl.ts';
import type { StateReader } from '../state/types.ts';
import type { DeferredAnswer } from './sliced-reads.ts';

export type { ReadContext };

/** One read method: a pure function of the state. @throws LictorError for invalid requests and denied access */
export type ReadEndpoint<M extends ReadMethod> = (reader: StateReader, request: RpcRequest<M>, context: ReadContext) => RpcValue<M>;

export interface WriteContext {
  /** What the caller's token allows now: it is resolved at each access. @throws LictorError when the token does not exist any more */
  readonly authorizer: Authorizer;
  /** The caller's options: token, consistency and abort signal. */
  readonly options: CallOptions;
  readonly datacenter: string;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /**
   * The current state, for validation before a proposal. The command handler repeats the checks that must hold when the entry is applied.
   */
  reader(): StateReader;
  /** Adds the current time to the command and proposes it. */
  propose<Result>(type: string, body: unknown): Promise<Applied<Result>>;
}

/** One write method: validates, checks permissions and proposes. The reply carries the log index at which the write was applied. */
export type WriteEndpoint<M extends WriteMethod> = (
  request: RpcRequest<M>,
  context: WriteContext,
) => Promise<{ readonly index: number; readonly value: RpcValue<M> }>;

export type ReadEndpoints = {
  readonly [M in ReadMethod]?: (
    reader: StateReader,
    request: RpcRequest<M>,
    context: ReadContext,
  ) => RpcValue<M> | DeferredAnswer<RpcValue<M>>;
};
export type WriteEndpoints = { readonly [M in WriteMethod]?: WriteEndpoint<M> };

/** The context of an asynchronous read, which may also call other servers on behalf of its caller. */
export interface AsyncReadContext extends WriteContext {
  /** What another token than the caller's allows. @throws LictorError for a token that does not exist */
  authorizerOf(token: Secret): Promise<Authorizer>;
  noteFiltered(): void;
}

/**
 * A read that needs more than the state (Raft, the clock, other servers) or several turns of the event loop. It does not support blocking
 * queries, and its answer is not cached.
 */
export type AsyncReadEndpoint<M extends ReadMethod> = (
  request: RpcRequest<M>,
  context: AsyncReadContext,
) => Promise<{ readonly index: number; readonly value: RpcValue<M> }>;
export type AsyncReadEndpoints = { readonly [M in ReadMethod]?: AsyncReadEndpoint<M> };

/** All RPC methods of a server. */
export interface EndpointTable {
  readonly reads: ReadEndpoints;
  readonly asyncReads: AsyncReadEndpoints;
  readonly writes: WriteEndpoints;
}
