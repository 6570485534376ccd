import { aclPolicy, aclRole, aclToken, schema } from '@lictor/protocol/internal';
import { aclPoliciesTable, aclRolesTable, aclTokensTable } from '../../state/tables/acl.ts';
import { rowKey } from '../../state/tables/keys.ts';
import type { StateTxn } from '../../state/types.ts';
import { CommandFailure, type CommandHandlers } from '../types.ts';
import { hasUsableSecret, removeToken } from './acl.ts';
import { nonThrowingHandler } from './non-throwing-handler.ts';

const { guard, list, object, oneOf, optional, string } = schema;

export const ACL_REPLICATE = 'acl.replicate';

/** One row that the primary datacenter has deleted or written. */
const replicatedChange = object({
  deleted: optional(object({ kind: oneOf('policy', 'role', 'token'), id: string() })),
  policy: optional(aclPolicy),
  role: optional(aclRole),
  token: optional(aclToken),
});
export type ReplicatedChange = schema.Immutable<schema.Infer<typeof replicatedChange>>;

export const aclReplicationCommands = {
  [ACL_REPLICATE]: nonThrowingHandler(ACL_REPLICATE, guard(object({ changes: list(replicatedChange) })), replicate),
} satisfies CommandHandlers;

/**
 * Applies changes from the primary datacenter. Names are not checked for uniqueness: the primary does that, and two rows that swap their
 * names share one until both changes have arrived.
 */
function replicate(txn: StateTxn, { changes }: { readonly changes: readonly ReplicatedChange[] }): null | CommandFailure {
  for (const { deleted, policy, role, token } of changes) {
    if (deleted?.kind === 'token') removeToken(txn, deleted.id);
    if (deleted?.kind === 'role') txn.remove(aclRolesTable, rowKey(deleted.id));
    if (deleted?.kind === 'policy') txn.remove(aclPoliciesTable, rowKey(deleted.id));
    if (policy) txn.put(aclPoliciesTable, policy);
    if (role) txn.put(aclRolesTable, role);
    if (!token) continue;
    if (token.Local) return new CommandFailure('rejected', 'Cannot replicate local tokens');
    if (!hasUsableSecret(token)) return new CommandFailure('rejected', 'Cannot replicate a token whose secret is hidden');
    // A secret must identify one token, so a token that still has this secret gives way to the primary's.
    for (const { AccessorID } of txn.find(aclTokensTable, 'secret', token.SecretID)) {
      if (AccessorID !== token.AccessorID) removeToken(txn, AccessorID);
    }
    txn.put(aclTokensTable, token);
  }
  return null;
}
