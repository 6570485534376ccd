import {
  ACL_ACCESSES,
  ACL_RESOURCES,
  type AclAccess,
  type AclResource,
  ANONYMOUS_ACCESSOR_ID,
  LictorError,
  type Permission,
  type RequiredAccess,
} from '@lictor/protocol/internal';
import type { Authorizer } from './authorizer.ts';
import { hasNames } from './rule.ts';

// Clients match these texts, so they are Consul's.
const NOT_FOUND = 'ACL not found';
const NOT_BOOTSTRAPPED = `ACL system must be bootstrapped before making any requests that require authorization: ${NOT_FOUND}`;
const ANONYMOUS_NOTE = '. The anonymous token is used implicitly when a request does not specify a token.';
const BELOW = ' and all names that begin with it';
const DENIAL =
  /^Permission denied: (?:anonymous token|token with AccessorID '([^']*)') lacks permission '(\w+):(\w+)'(?: on ("(?:[ !#-[\]-\uffff]|\\["\\bfnrt]|\\u[\da-f]{4})*"))?( and all names that begin with it)?/;

const OUTAGE = 'Permission denied: the servers that know the token cannot be reached, and acl.down_policy is "deny"';

/** A token and the permission that it lacks. */
export interface Denial extends RequiredAccess {
  readonly accessorId: string;
}

/** The error for a token that does not exist, or has expired. */
export function tokenNotFound({ needsBootstrap = false } = {}): LictorError {
  return new LictorError('permission-denied', needsBootstrap ? NOT_BOOTSTRAPPED : NOT_FOUND);
}

export function isTokenNotFound(error: unknown): boolean {
  return error instanceof LictorError && error.code === 'permission-denied' && [NOT_FOUND, NOT_BOOTSTRAPPED].includes(error.message);
}

export function aclsDisabled(): LictorError {
  return new LictorError('acl-disabled', 'ACL support disabled');
}

/** @throws LictorError `permission-denied` */
export function requireAccess(authorizer: Authorizer, resource: AclResource, segment: string, access: AclAccess): void {
  if (!authorizer.allows(resource, segment, access)) throw permissionDenied(authorizer, { resource, segment, access });
}

/** Requires the access to every name that begins with `prefix`. @throws LictorError `permission-denied` */
export function requireAccessBelow(authorizer: Authorizer, resource: AclResource, prefix: string, access: AclAccess): void {
  if (!authorizer.allowsPrefix(resource, prefix, access))
    throw permissionDenied(authorizer, { resource, segment: prefix, access, isPrefix: true });
}

export function permissionDenied(
  { accessorId }: Pick<Authorizer, 'accessorId'>,
  { resource, segment, access, isPrefix }: RequiredAccess,
): LictorError {
  const on = hasNames(resource) ? ` on ${JSON.stringify(segment)}${isPrefix === true ? BELOW : ''}` : '';
  return refusal(accessorId, `lacks permission '${resource}:${access}'${on}`);
}

/** The denial for an object that the request names by its id. `what` describes the object, because the caller must not learn its name. */
export function permissionDeniedById({ accessorId }: Pick<Authorizer, 'accessorId'>, permission: Permission, what: string): LictorError {
  return refusal(accessorId, `lacks permission '${permission}' on ${what}`);
}

function refusal(accessorId: string, lacks: string): LictorError {
  const isAnonymous = accessorId === '' || accessorId === ANONYMOUS_ACCESSOR_ID;
  const text = isAnonymous ? `anonymous token ${lacks}${ANONYMOUS_NOTE}` : `token with AccessorID '${accessorId}' ${lacks}`;
  return new LictorError('permission-denied', `Permission denied: ${text}`);
}

/**
 * Reads a denial back from the message of `permissionDenied`, because only an error's code and message travel between agents.
 * @returns undefined for any other message
 */
export function parseDenial(message: string): Denial | undefined {
  const [, accessorId = ANONYMOUS_ACCESSOR_ID, resourceText, accessText, quoted, below] = DENIAL.exec(message) ?? [];
  const resource = ACL_RESOURCES.find((each) => each === resourceText);
  const access = ACL_ACCESSES.find((each) => each === accessText);
  if (resource === undefined || access === undefined || (quoted === undefined && hasNames(resource))) return undefined;
  return { accessorId, resource, access, segment: JSON.parse(quoted ?? '""') as string, isPrefix: below !== undefined };
}

/**
 * The denial that `acl.down_policy` gives during an outage. It has the code of every other denial, so that all checks refuse, but it does
 * not mean that the token is invalid.
 */
export function aclOutage(): LictorError {
  return new LictorError('permission-denied', OUTAGE);
}

/** Recognises `aclOutage` by its message, because an RPC from a server of any release carries only an error's code and message. */
export function isAclOutage(error: unknown): boolean {
  return error instanceof LictorError && error.code === 'permission-denied' && error.message === OUTAGE;
}
