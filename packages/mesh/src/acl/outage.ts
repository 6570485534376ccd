import { LictorError } from '@lictor/protocol';

const MESSAGE = 'Permission denied: the servers that know the token cannot be reached, and acl.down_policy is "deny"';

/** The denial of `acl.down_policy`. It has the code of every other denial, so that each check refuses, but says nothing about the token. */
export function aclOutage(): LictorError {
  return new LictorError('permission-denied', MESSAGE);
}

/** The error may have crossed an RPC from a server of any release, which carries only its code and its message. */
export function isAclOutage(error: unknown): boolean {
  return error instanceof LictorError && error.code === 'permission-denied' && error.message === MESSAGE;
}
