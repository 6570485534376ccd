import type { CacheOptions, CacheType } from '@lictor/api/internal';
import { memoised } from '@lictor/base';
import type { Authorizer } from '@lictor/mesh/internal';
import type { ReadMethod } from '@lictor/protocol/internal';

/**
 * The simple types: reads that cannot block. They are fetched again when they are older than the caller allows, and never refreshed in the
 * background, as in Consul.
 */
const SIMPLE_TYPES: ReadonlySet<ReadMethod> = new Set<ReadMethod>([
  'Catalog.ListDatacenters',
  'Coordinate.ListDatacenters',
  'Intention.Check',
  'Peering.Activity',
  'PreparedQuery.Execute',
  'PreparedQuery.ExecuteRemote',
  'PreparedQuery.Explain',
  'Status.Leader',
  'Status.Peers',
  'Operator.RaftGetConfiguration',
  'Operator.Usage',
  'Txn.Read',
  'Snapshot.Download',
  'Snapshot.Save',
]);

export function isBackgroundType(method: ReadMethod): boolean {
  return !SIMPLE_TYPES.has(method);
}

/** The identity of an entry: equal for the same type, datacenter, token and request. */
export function entryKey(type: CacheType, requestJson: string, options: Pick<CacheOptions, 'token' | 'datacenter'>): string {
  // The lengths stand first, so that no token or datacenter can be mistaken for a part of its neighbour.
  const token = options.token.reveal();
  const datacenter = options.datacenter ?? '';
  return [type, datacenter.length, datacenter, token.length, token, requestJson].join('|');
}

let permissionsCount = 0;
const keyOfAuthorizer = memoised((_authorizer: Authorizer) => `${++permissionsCount}|`);

/**
 * Returns the part of an entry's key that identifies the token's permissions. A simple type has no blocking query that would notice when
 * they change, so each version of the permissions gets its own entry.
 */
export function permissionsKey(type: ReadMethod, authorizer: Authorizer | undefined): string {
  return authorizer === undefined || isBackgroundType(type) ? '' : keyOfAuthorizer(authorizer);
}
