import type { CacheOptions, CacheType } from '@lictor/api/internal';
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

const permissionsKeys = new WeakMap<Authorizer, string>();
let permissionsCount = 0;

/**
 * Returns the part of an entry's key that identifies the token's permissions. A simple type has no blocking query that would notice when
 * they change, so each version of the permissions gets its own entry.
 */
export function permissionsKey(type: ReadMethod, authorizer: Authorizer | undefined): string {
  if (authorizer === undefined || isBackgroundType(type)) return '';
  let key = permissionsKeys.get(authorizer);
  if (key === undefined) permissionsKeys.set(authorizer, (key = `${++permissionsCount}|`));
  return key;
}
