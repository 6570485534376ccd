import { type CallOptions, NO_TOKEN } from '@lictor/protocol/internal';
import { aclTokensTable } from '../state/tables/acl.ts';
import type { StateReader } from '../state/types.ts';

/** Returns the options for a call to another datacenter. The secret of a local token stays here, so its holder is anonymous there. */
export function withoutLocalToken(options: CallOptions, reader: StateReader): CallOptions {
  if (options.token === undefined) return options;
  const [row] = reader.find(aclTokensTable, 'secret', options.token.reveal());
  return row?.Local === true ? { ...options, token: NO_TOKEN } : options;
}
