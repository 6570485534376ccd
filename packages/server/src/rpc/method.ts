import { type Authorizer, requireAccess, requireAccessBelow } from '@lictor/mesh/internal';
import { type AclRule, LictorError, type MethodRules, rulesOf } from '@lictor/protocol/internal';
import type { ReadContext } from '../queries/acl.ts';
import type { StateReader } from '../state/types.ts';
import type { AsyncReadContext, EndpointTable, WriteContext } from './types.ts';

type EndpointResult = Promise<{ readonly index: number; readonly value: unknown }>;
export type Read = (reader: StateReader, request: unknown, context: ReadContext) => unknown;
export type AsyncRead = (request: unknown, context: AsyncReadContext) => EndpointResult;
export type Write = (request: unknown, context: WriteContext) => EndpointResult;

type Endpoint =
  | { readonly kind: 'read'; readonly run: Read }
  | { readonly kind: 'async-read'; readonly run: AsyncRead }
  | { readonly kind: 'write'; readonly run: Write };

/** A method of the RPC contract with its rules and its endpoint. */
export interface Method {
  readonly name: string;
  readonly rules: MethodRules<unknown>;
  readonly endpoint: Endpoint;
}

/** The methods by name. */
export function collectMethods({ reads, asyncReads, writes }: EndpointTable): ReadonlyMap<string, Method> {
  const methods = new Map<string, Method>();
  const add = (name: string, endpoint: Endpoint): void => {
    const rules = rulesOf(name);
    if (rules !== undefined) methods.set(name, { name, rules, endpoint });
  };
  for (const [name, run] of Object.entries(reads) as [string, Read][]) add(name, { kind: 'read', run });
  for (const [name, run] of Object.entries(asyncReads) as [string, AsyncRead][]) add(name, { kind: 'async-read', run });
  for (const [name, run] of Object.entries(writes) as [string, Write][]) add(name, { kind: 'write', run });
  return methods;
}

/**
 * Refuses a request that does not have the method's shape, before a rule or an endpoint reads it.
 * @throws LictorError `invalid-argument`
 */
export function requireWellFormed({ name, rules }: Method, request: unknown): void {
  if (!rules.isRequest(request)) throw new LictorError('invalid-argument', `malformed request: ${name}`);
}

/** Requires the permission that the rule demands of every caller. @throws LictorError `permission-denied` */
export function enforceAclRule<Request>(rule: AclRule<Request>, request: Request, caller: { readonly authorizer: Authorizer }): void {
  if (rule.kind !== 'required') return;
  const { authorizer } = caller;
  const { resource, segment, access, isPrefix } = rule.accessFor(request);
  (isPrefix === true ? requireAccessBelow : requireAccess)(authorizer, resource, segment, access);
}
