import type { HiddenShare } from '@lictor/protocol/internal';
import { type AclAccess, type AclResource, type Authorizer, unobserved } from './authorizer.ts';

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
