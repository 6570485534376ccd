import type { HiddenShare } from '@lictor/protocol/internal';
import type { QueryMeta } from '@lictor/sdk';
import { type Io, printError } from './io.ts';

/**
 * Returns how much of a list the token's rules hide. Consul and earlier Lictor agents say only that they have filtered it, which counts as
 * `some`.
 */
export function hiddenOf({ hiddenByAcls, resultsFilteredByAcls }: QueryMeta): HiddenShare | undefined {
  return hiddenByAcls ?? (resultsFilteredByAcls ? 'some' : undefined);
}

/** Warns that ACLs may be the reason for an empty list. Most endpoints do not tell a caller without a token that they have filtered. */
export function warnOfHidden(io: Io, meta: QueryMeta, hasToken: boolean): void {
  if (hiddenOf(meta) !== undefined) printError(io, 'WARNING: What the ACL token may not read is left out.');
  else if (!hasToken && meta.defaultAclPolicy === 'deny') printError(io, 'WARNING: No ACL token was given, so results may be left out.');
}
