import type { HiddenShare } from '@lictor/protocol';
import type { QueryMeta } from '@lictor/sdk';
import { type Io, printError } from './io.ts';

/** How much of a list the token hides. Consul and agents of earlier versions say only that they have filtered it. */
export function hiddenOf({ hiddenByAcls, resultsFilteredByAcls }: QueryMeta): HiddenShare | undefined {
  return hiddenByAcls ?? (resultsFilteredByAcls ? 'some' : undefined);
}

/** Warns that an empty list may be the work of ACLs. Most endpoints do not tell a caller without a token that they have filtered. */
export function warnOfHidden(io: Io, meta: QueryMeta, hasToken: boolean): void {
  if (hiddenOf(meta) !== undefined) printError(io, 'WARNING: What the ACL token may not read is left out.');
  else if (!hasToken && meta.defaultAclPolicy === 'deny') printError(io, 'WARNING: No ACL token was given, so results may be left out.');
}
