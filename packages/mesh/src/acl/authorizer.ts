import type { AclAccess, AclResource, HiddenShare } from '@lictor/protocol/internal';

export type { AclAccess, AclResource };

/**
 * The permissions of one token. Implementations are immutable: equal arguments always give equal results.
 * 1. `segment` is the name of the object; empty for resources without names (acl, keyring, mesh, operator, peering).
 * 2. An error during the evaluation denies access.
 */
export interface Authorizer {
  /** AccessorID for messages; empty when ACLs are off. */
  readonly accessorId: string;
  allows(resource: AclResource, segment: string, access: AclAccess): boolean;
  /** Whether all names with that prefix may be accessed, as recursive writes and deletes require. */
  allowsPrefix(resource: AclResource, prefix: string, access: AclAccess): boolean;
  /** Whether at least one name of the resource may be accessed. */
  allowsAny(resource: AclResource, access: AclAccess): boolean;
  /** The same authorizer without recording. It is present only while decisions are recorded (see the function `unobserved`). */
  readonly unobserved?: Authorizer;
}

/**
 * Returns an authorizer that applies only the token's rules. Use it for a check whose result neither refuses nor hides anything, such as a
 * shortcut, or the first of two permissions of which either suffices. Otherwise learning mode would record the permission as needed, and
 * log-only mode would grant it.
 */
export function unobserved(authorizer: Authorizer): Authorizer {
  return authorizer.unobserved ?? authorizer;
}

/** The authorizer when ACLs are disabled. */
export const allowAll: Authorizer = {
  accessorId: '',
  allows: () => true,
  allowsPrefix: () => true,
  allowsAny: () => true,
};

/**
 * Returns how much of a list a token's rules hide when each item needs this permission, or undefined when they hide nothing. The result
 * depends only on the rules and never on the items, so even a caller without a token learns nothing about what exists.
 * @param name the one name to which the list is limited, or empty
 */
export function hiddenShare(authorizer: Authorizer, resource: AclResource, access: AclAccess, name = ''): HiddenShare | undefined {
  if (name !== '') return authorizer.allows(resource, name, access) ? undefined : 'all';
  if (unobserved(authorizer).allowsPrefix(resource, '', access)) return undefined;
  return authorizer.allowsAny(resource, access) ? 'some' : 'all';
}

/** The share that is hidden when each item needs several permissions. */
export function largestShare(...shares: readonly (HiddenShare | undefined)[]): HiddenShare | undefined {
  return shares.includes('all') ? 'all' : shares.find((share) => share !== undefined);
}
