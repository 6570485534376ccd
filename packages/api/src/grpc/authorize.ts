import { allowAll, type Authorizer } from '@lictor/mesh/internal';
import { LictorError } from '@lictor/protocol/internal';
import type { TokenPermissions } from '../contracts/index.ts';
import type { GrpcCall } from './call.ts';

/**
 * Requires that `check` passes now, and ends the call when it fails after a change of the token's permissions. A denial is final only after the
 * leader was asked, because a token that was made a moment ago may not have reached this agent.
 * @param permissions undefined while ACLs are disabled
 * @throws LictorError `permission-denied`
 */
export async function requireDuringCall(
  call: GrpcCall,
  permissions: TokenPermissions | undefined,
  check: (authorizer: Authorizer) => void,
): Promise<void> {
  if (permissions === undefined) {
    check(allowAll);
    return call.markAuthorized();
  }
  const { token, signal } = call;
  let unwatch: (() => void) | undefined;
  const checkAndWatch = (authorizer: Authorizer): void => {
    check(authorizer);
    // A watch ends when its token leaves the cache, so it is renewed after each check.
    unwatch?.();
    if (!signal.aborted) unwatch = permissions.watch(token, () => void recheck().catch((error: unknown) => call.fail(error)));
  };
  const recheck = async (): Promise<void> => {
    try {
      const cached = permissions.peek(token);
      if (cached !== undefined) return checkAndWatch(cached);
    } catch (error) {
      if (LictorError.from(error).code !== 'permission-denied') throw error;
    }
    checkAndWatch(await permissions.confirm(token));
  };
  signal.addEventListener('abort', () => unwatch?.(), { once: true });
  await recheck();
  call.markAuthorized();
}
