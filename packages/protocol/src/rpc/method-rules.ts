import { guard, object, string } from '../schema/index.ts';
import type { AclRule } from './acl-rule.ts';

/**
 * Which server may execute a method. `any-server` is the one that is asked, and `leader` only the leader. `consistent-read` is the leader,
 * or any server for a stale read.
 */
export type CallTarget = 'any-server' | 'consistent-read' | 'leader';

/** The rules for every call of one method, on servers and agents alike. */
export interface MethodRules<Request> {
  /** `read` changes nothing. `write` changes the state through the log. `idempotent` changes something else. */
  readonly kind: 'read' | 'write' | 'idempotent';
  /** Whether a call may be sent again when it is unknown whether the first one was carried out. */
  readonly isRepeatable: boolean;
  readonly runsOn: CallTarget;
  /** The method reads one or two rows, which costs less than a lookup in a cache of answers. */
  readonly isLookup?: boolean;
  /** The answer depends on the caller's token itself, so that callers with equal permissions cannot share it. */
  readonly isPerToken?: boolean;
  /** Clients use the answer's index for compare-and-set, so it has to be the row's index, even if the caller's token changed later. */
  readonly hasRowIndex?: boolean;
  /** Most changes of what the method reads leave its answer equal. The last value object is then reused, so that it wakes no proxy. */
  readonly reusesEqualValue?: boolean;
  readonly acl: AclRule<Request>;
  /**
   * Whether a value from the network is a request of this method. Others are refused before anything else reads them. A field that a later
   * version adds has to be optional, because older agents do not send it.
   */
  readonly isRequest: (value: unknown) => value is Request;
}

/** The rules of every method of a contract. A method without a row does not compile. */
export type MethodTable<Contract extends Record<keyof Contract, Signature>> = {
  readonly [M in keyof Contract]: MethodRules<Contract[M]['request']> & { readonly kind: KindOf<Contract[M]> };
};
type Signature = { readonly kind: 'read' | 'write'; readonly request: unknown };
type KindOf<Method extends Signature> = 'isIdempotent' extends keyof Method ? 'idempotent' : Method['kind'];

export const READ = { kind: 'read', isRepeatable: true, runsOn: 'consistent-read' } as const;
export const LOOKUP = { ...READ, isLookup: true } as const;
/** The rules for reads about the servers themselves, which any server answers, even without a leader. */
export const SERVER_READ = { ...READ, runsOn: 'any-server' } as const;
export const WRITE = { kind: 'write', isRepeatable: false, runsOn: 'leader' } as const;
export const IDEMPOTENT = { kind: 'idempotent', isRepeatable: true, runsOn: 'consistent-read' } as const;

export const nothing = guard(object({}));
export const byName = guard(object({ name: string() }));
export const byId = guard(object({ id: string() }));
