import type { Logger } from '@lictor/base';
import { globalRules } from '@lictor/mesh/internal';
import {
  type AclPolicy,
  type AclToken,
  ANONYMOUS_ACCESSOR_ID,
  ANONYMOUS_SECRET_ID,
  GLOBAL_MANAGEMENT_POLICY_ID,
  GLOBAL_READ_ONLY_POLICY_ID,
  type Secret,
} from '@lictor/protocol/internal';
import { ACL_BOOTSTRAP, ACL_POLICY_SET, ACL_TOKEN_SET, bootstrapIndexOf, isTokenIdInUse } from '../fsm/commands/acl.ts';
import { aclPoliciesTable } from '../state/tables/acl.ts';
import { type AclWriterDeps, toRow } from './rows.ts';
import { newTokenRow } from './token-writer.ts';

/** The built-in policies by ID. Their IDs, names and descriptions are Consul's, because clients look for them. */
export const BUILT_IN_POLICIES: ReadonlyMap<string, Pick<AclPolicy, 'Name' | 'Description' | 'Rules'>> = new Map([
  [
    GLOBAL_MANAGEMENT_POLICY_ID,
    {
      Name: 'global-management',
      Description: 'A built-in policy that grants read and write access to all Consul features',
      Rules: globalRules('write'),
    },
  ],
  [
    GLOBAL_READ_ONLY_POLICY_ID,
    {
      Name: 'builtin/global-read-only',
      Description: 'A built-in policy that grants read-only access to all Consul features',
      Rules: globalRules('read'),
    },
  ],
]);

/** Writes the built-in policies, the anonymous token and the `initial_management` token, where the primary datacenter lacks them. */
export async function writeBuiltIns(initialManagement: Secret, deps: AclWriterDeps & { readonly logger: Logger }): Promise<void> {
  for (const [ID, builtIn] of BUILT_IN_POLICIES) {
    const stored = deps.reader().peek(aclPoliciesTable, ID);
    if (stored?.Rules === builtIn.Rules) continue;
    // The rules are updated to cover the resources of this version. An operator's name and description are kept.
    const { Name, Description } = stored ?? builtIn;
    const row: AclPolicy = { ID, ...toRow({ Name, Description, Rules: builtIn.Rules, Datacenters: [] }) };
    await deps.propose(ACL_POLICY_SET, { row, isUpdate: stored !== undefined });
  }
  if (!isTokenIdInUse(deps.reader(), ANONYMOUS_ACCESSOR_ID)) {
    const row = newTokenRow({ AccessorID: ANONYMOUS_ACCESSOR_ID, SecretID: ANONYMOUS_SECRET_ID, Description: 'Anonymous Token' }, deps);
    await deps.propose(ACL_TOKEN_SET, { row, isUpdate: false });
  }
  if (initialManagement.isEmpty || isTokenIdInUse(deps.reader(), initialManagement.reveal())) return;
  const row = managementTokenRow('Initial Management Token', initialManagement.reveal(), deps);
  if (bootstrapIndexOf(deps.reader()) === 0) await deps.propose(ACL_BOOTSTRAP, { row, resetIndex: 0 });
  else await deps.propose(ACL_TOKEN_SET, { row, isUpdate: false });
  deps.logger.info('Created ACL token from configuration', { accessorID: row.AccessorID });
}

/** Returns the row of a new token with the policy `global-management`. When `secret` is empty, a random one is generated. */
export function managementTokenRow(description: string, secret: string, deps: AclWriterDeps): AclToken {
  return newTokenRow({ Description: description, SecretID: secret, Policies: [{ ID: GLOBAL_MANAGEMENT_POLICY_ID, Name: '' }] }, deps);
}
