import { LictorError } from '@lictor/protocol/internal';

const MESSAGE = 'Permission denied: the servers that know the token cannot be reached, and acl.down_policy is "deny"';

/**
 * The denial that `acl.down_policy` gives during an outage. It has the code of every other denial, so that all checks refuse, but it does
 * not mean that the token is invalid.
 */
export function aclOutage(): LictorError {
  return new LictorError('permission-denied', MESSAGE);
}

/** Recognises `aclOutage` by its message, because an RPC from a server of any release carries only an error's code and message. */
export function isAclOutage(error: unknown): boolean {
  return error instanceof LictorError && error.code === 'permission-denied' && error.message === MESSAGE;
}
