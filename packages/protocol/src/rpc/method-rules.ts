import { guard, object, string } from '../schema/index.ts';
import type { AclRule } from './acl-rule.ts';
import type { IdempotentMethod, RpcContract, RpcMethod, RpcRequest } from './contract.ts';

/**
 * Which server may carry out a method: `any-server` the one that is asked; `consistent-read` the leader, or any server for a stale read; `leader`
 * only the leader.
 */
export type CallTarget = 'any-server' | 'consistent-read' | 'leader';

/** What holds for every call of one method, on servers and agents alike. */
export interface MethodRules<Request> {
  /** `read` changes nothing. `write` changes the state through the log. `idempotent` changes something else. */
  readonly kind: 'read' | 'write' | 'idempotent';
  /** Whether a call may be sent again when it is unknown whether the first one was carried out. */
  readonly isRepeatable: boolean;
  readonly runsOn: CallTarget;
  /** Reads one or two rows. That costs less than a look into a cache of answers. */
  readonly isLookup?: boolean;
  /** The answer depends on the caller's token itself, so that callers with equal permissions cannot share it. */
  readonly isPerToken?: boolean;
  /** Clients use the answer's index for compare-and-set, so it has to be that of the row, whenever the token was written. */
  readonly hasRowIndex?: boolean;
  readonly acl: AclRule<Request>;
  /**
   * Whether a value from the network is a request of this method. Others are refused before anything else reads them. A field that a later
   * version adds has to be optional, because older agents do not send it.
   */
  readonly isRequest: (value: unknown) => value is Request;
}

/** The rules of every method of the contract. A method without a row does not compile. */
export type MethodTable = { readonly [M in RpcMethod]: MethodRules<RpcRequest<M>> & { readonly kind: KindOf<M> } };
type KindOf<M extends RpcMethod> = M extends IdempotentMethod ? 'idempotent' : RpcContract[M]['kind'];

export const READ = { kind: 'read', isRepeatable: true, runsOn: 'consistent-read' } as const;
export const LOOKUP = { ...READ, isLookup: true } as const;
/** Reads about the servers, which each of them answers, also without a leader. */
export const SERVER_READ = { ...READ, runsOn: 'any-server' } as const;
export const WRITE = { kind: 'write', isRepeatable: false, runsOn: 'leader' } as const;
export const IDEMPOTENT = { kind: 'idempotent', isRepeatable: true, runsOn: 'consistent-read' } as const;

export const nothing = guard(object({}));
export const byId = guard(object({ id: string() }));
