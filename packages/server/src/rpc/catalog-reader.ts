import type { Authorizer } from '@lictor/mesh/internal';
import type { AclAccess, AclResource, RpcMethod } from '@lictor/protocol/internal';
import type { TokenAuthorizer } from './tokens.ts';

/** The reads whose answers depend on no permission but `service:read` and `node:read`. */
const CATALOG_READS: ReadonlySet<string> = new Set<RpcMethod>([
  'Catalog.ServiceNodes',
  'Catalog.StrictServices',
  'DiscoveryChain.Get',
  'Health.ServiceNodes',
]);
/** The kinds of config entries that all proxies read, and that need no permission. */
const PUBLIC_KINDS: ReadonlySet<unknown> = new Set(['mesh', 'proxy-defaults']);

const isCatalogRead = (resource: AclResource, access: AclAccess): boolean =>
  access === 'read' && (resource === 'service' || resource === 'node');

/** May read all services and nodes, and nothing else. */
const CATALOG_READER: Authorizer = {
  accessorId: '',
  allows: (resource, _name, access) => isCatalogRead(resource, access),
  allowsPrefix: (resource, _prefix, access) => isCatalogRead(resource, access),
  allowsAny: isCatalogRead,
};

const readsAllByPermissions = new WeakMap<object, boolean>();

/**
 * Returns the authorizer with which a read is evaluated. The tokens of different services have different permissions, but all of them may
 * read the whole catalog, and so they share one answer. The stand-in has fewer permissions than any token that it replaces, so a wrong entry in
 * the lists above could hide a row, but never show one.
 */
export function sharedAuthorizer(method: string, request: unknown, own: TokenAuthorizer): TokenAuthorizer {
  const isShared = CATALOG_READS.has(method) || (method === 'ConfigEntry.Get' && PUBLIC_KINDS.has((request as { kind: unknown }).kind));
  // The checks of a token in learning mode have to be recorded.
  if (!isShared || own.permissions === undefined || own.unobserved !== undefined) return own;
  let readsAll = readsAllByPermissions.get(own.permissions);
  if (readsAll === undefined) {
    readsAll = own.allowsPrefix('service', '', 'read') && own.allowsPrefix('node', '', 'read');
    readsAllByPermissions.set(own.permissions, readsAll);
  }
  return readsAll ? CATALOG_READER : own;
}
