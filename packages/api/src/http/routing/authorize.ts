import { type AclAccess, type AclResource, allowAll, type Authorizer, requireAccess as requireOf } from '@lictor/mesh/internal';
import { LictorError, type Secret } from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import type { AccessCheck, ApiRequest } from '../request/api-request.ts';

/**
 * Runs `action` with the permissions of the request's token. A denial is final only after the leader was asked, because a permission that
 * was granted a moment ago may not have reached this agent yet. So `action` can run twice, and has to refuse synchronously before it
 * changes anything.
 * @throws LictorError `permission-denied`
 */
export async function withPermissions<T>(
  request: ApiRequest,
  deps: ApiDeps,
  action: (authorizer: Authorizer) => T | Promise<T>,
): Promise<T> {
  const cached = request.config.aclEnabled ? deps.permissions?.peek(request.token) : allowAll;
  if (cached !== undefined) {
    try {
      return action(cached);
    } catch (error) {
      if (LictorError.from(error).code !== 'permission-denied') throw error;
    }
  }
  return action(await confirmToken(request.token, deps));
}

/** Checks one rule. Without a name, for an object that does not exist, the token only has to be valid. @throws LictorError `permission-denied` */
export function requireAccess(
  request: ApiRequest,
  deps: ApiDeps,
  resource: AclResource,
  access: AclAccess,
  segment: string | undefined,
): Promise<void> {
  return withPermissions(
    request,
    deps,
    accessCheck(resource, access, () => segment),
  );
}

/** The check of one rule. `segmentOf` is asked each time, because a service can be replaced while a request waits. */
export function accessCheck(resource: AclResource, access: AclAccess, segmentOf: () => string | undefined): AccessCheck {
  return (authorizer) => {
    const segment = segmentOf();
    if (segment !== undefined) requireOf(authorizer, resource, segment, access);
  };
}

/** Requires that `check` passes now, and for as long as the request blocks or streams. @throws LictorError `permission-denied` */
export function requireThroughout(request: ApiRequest, deps: ApiDeps, check: AccessCheck): Promise<void> {
  if (request.config.aclEnabled) request.accessCheck = check;
  return withPermissions(request, deps, check);
}

/**
 * Repeats `check` whenever the token's permissions change, and calls `onRefused` when it fails.
 * @returns the function that ends the watch
 */
export function watchAccess(request: ApiRequest, deps: ApiDeps, check: AccessCheck, onRefused: (error: LictorError) => void): () => void {
  let unwatch: (() => void) | undefined;
  let isEnded = false;
  const checkAndWatch = (authorizer: Authorizer): void => {
    check(authorizer);
    // A watch ends when its token leaves the cache, so it is renewed after each check.
    unwatch?.();
    if (!isEnded) unwatch = deps.permissions?.watch(request.token, recheck);
  };
  const recheck = (): void =>
    void withPermissions(request, deps, checkAndWatch).catch((thrown: unknown) => onRefused(LictorError.from(thrown)));
  recheck();
  return () => {
    isEnded = true;
    unwatch?.();
  };
}

/** The permissions of a token as the leader knows them. When tokens cannot be resolved, everything is denied. */
export async function confirmToken(token: Secret, deps: ApiDeps): Promise<Authorizer> {
  if (deps.permissions === undefined) throw new LictorError('permission-denied', 'Permission denied: tokens cannot be resolved');
  return deps.permissions.confirm(token);
}
