import {
  type AclAccess,
  type AclResource,
  type Authorizer,
  compileFilter,
  FilterError,
  type FilterType,
  hiddenShare,
} from '@lictor/mesh/internal';
import { LictorError } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { withPermissions } from '../../routing/authorize.ts';

export interface FilteredItems<T> {
  readonly items: readonly T[];
  /** X-Consul-Results-Filtered-By-Acls, which only callers with a token get. */
  readonly headers: readonly string[];
}

/**
 * The items that the token may read and that the filter expression selects. The token is applied first: an expression must never run on
 * data that its author cannot read (fixed in Consul 1.20.2).
 */
export async function filterItems<T>(
  items: readonly T[],
  mayRead: (authorizer: Authorizer, item: T) => boolean,
  filterType: FilterType,
  request: ApiRequest,
  deps: ApiDeps,
): Promise<FilteredItems<T>> {
  const expression = request.query.get('filter');
  const matches = expression === '' ? undefined : compile(expression, filterType);
  const readable = await readableItems(items, mayRead, request, deps);
  return matches === undefined ? readable : { ...readable, items: readable.items.filter(matches) };
}

export async function readableItems<T>(
  items: readonly T[],
  mayRead: (authorizer: Authorizer, item: T) => boolean,
  request: ApiRequest,
  deps: ApiDeps,
): Promise<FilteredItems<T>> {
  const readable = await withPermissions(request, deps, (authorizer) => items.filter((item) => mayRead(authorizer, item)));
  const headers = readable.length < items.length && request.sentToken ? ['X-Consul-Results-Filtered-By-Acls', 'true'] : [];
  return { items: readable, headers };
}

function compile(expression: string, type: FilterType): (value: unknown) => boolean {
  try {
    return compileFilter(expression, type);
  } catch (error) {
    if (!(error instanceof FilterError)) throw error;
    throw new LictorError('rejected', `Failed to create boolean expression evaluator: ${error.message}`);
  }
}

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
