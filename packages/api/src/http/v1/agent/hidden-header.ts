import { type AclAccess, type AclResource, hiddenShare } from '@lictor/mesh/internal';
import type { ApiDeps } from '../../deps.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { withPermissions } from '../../routing/authorize.ts';

/**
 * The header X-Lictor-Hidden-By-Acls of a list whose items need this permission. Unlike Consul's header for filtered results, it follows
 * from the token's rules alone, so callers without a token get it too.
 */
export async function hiddenHeader(
  request: ApiRequest,
  deps: ApiDeps,
  resource: AclResource,
  access: AclAccess,
): Promise<readonly string[]> {
  const share = await withPermissions(request, deps, (authorizer) => hiddenShare(authorizer, resource, access));
  return share === undefined ? [] : ['X-Lictor-Hidden-By-Acls', share];
}
