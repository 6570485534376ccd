import { randomUuid } from '@lictor/base';
import { parsePolicy, policyNameFault } from '@lictor/mesh/internal';
import { type AclPolicy, InputError, LictorError, rejected } from '@lictor/protocol/internal';
import { BUILT_IN_POLICIES } from '../../../acl/built-ins.ts';
import type { AclLeader } from '../../../acl/leader.ts';
import { findLinked } from '../../../acl/links.ts';
import { type AclWriterDeps, checkDatacenters, checkSize, toRow } from '../../../acl/rows.ts';
import { ACL_POLICY_DELETE, ACL_POLICY_SET } from '../../../fsm/commands/acl.ts';
import { hasFeature } from '../../../fsm/features.ts';
import { isUuid } from '../../../fsm/prepared-query/guards.ts';
import { aclPoliciesTable } from '../../../state/tables/acl.ts';
import { rowKey } from '../../../state/tables/keys.ts';
import type { StateReader } from '../../../state/types.ts';
import type { ReadEndpoints, WriteEndpoints } from '../../types.ts';
import { timed } from '../shared/wrappers.ts';

const MAX_RULES_BYTES = 512 * 1024;

export const aclPolicyReads = {
  'ACL.PolicyRead': (reader, { id, name }) => findLinked(reader, aclPoliciesTable, { ID: id, Name: name }) ?? null,
  'ACL.PolicyList': (reader) =>
    Array.from(reader.scan(aclPoliciesTable), ({ Rules: _rules, ...policy }) => policy).sort((a, b) =>
      rowKey(a.Name) < rowKey(b.Name) ? -1 : 1,
    ),
} satisfies ReadEndpoints;

export function createAclPolicyWrites(acl: AclLeader) {
  return {
    'ACL.PolicySet': timed<'ACL.PolicySet'>('acl.policy.upsert', async (policy, context) => {
      if (!acl.isPrimary) return acl.forwardToPrimary('ACL.PolicySet', policy, context.options);
      const row = policyRow(policy, context);
      const { index, result } = await context.propose<AclPolicy>(ACL_POLICY_SET, { row, isUpdate: policy.ID !== '' });
      return { index, value: result };
    }),
    'ACL.PolicyDelete': timed<'ACL.PolicyDelete'>('acl.policy.delete', async ({ id }, context) => {
      if (!acl.isPrimary) return acl.forwardToPrimary('ACL.PolicyDelete', { id }, context.options);
      const builtIn = BUILT_IN_POLICIES.get(id);
      if (builtIn !== undefined) throw rejected(`Delete operation not permitted on the builtin ${builtIn.Name} policy`);
      const { index, result: existed } = await context.propose<boolean>(ACL_POLICY_DELETE, { id });
      if (!existed) throw new LictorError('not-found', 'Cannot find policy to delete');
      return { index, value: undefined };
    }),
  } satisfies WriteEndpoints;
}

/** Validates a policy and returns its row, with a new ID unless it has one. @throws LictorError */
export function policyRow(policy: AclPolicy, deps: AclWriterDeps): AclPolicy {
  checkPolicy(policy);
  checkRules(policy.Rules, deps.reader());
  const { ID, Name, Description, Rules, Datacenters } = policy;
  return { ID: rowKey(ID) || randomUuid(deps.random), ...toRow({ Name, Description, Rules, Datacenters }) };
}

function checkPolicy({ ID, Name, Rules, Datacenters }: AclPolicy): void {
  const builtIn = BUILT_IN_POLICIES.get(ID);
  if (Name !== builtIn?.Name) checkName(Name);
  if (ID !== '' && !isUuid(ID)) throw rejected('Policy ID invalid UUID');
  if (builtIn !== undefined) {
    if (Datacenters.length > 0) throw rejected(`Changing the Datacenters of the ${builtIn.Name} policy is not permitted`);
    if (Rules !== builtIn.Rules) throw rejected(`Changing the Rules for the builtin ${builtIn.Name} policy is not permitted`);
  }
  checkDatacenters(Datacenters);
}

function checkRules(rules: string, reader: StateReader): void {
  checkSize('Rules', rules, MAX_RULES_BYTES);
  try {
    const [warning] = parsePolicy(rules).warnings;
    if (warning !== undefined && !hasFeature(reader, 'tolerant-policies'))
      throw rejected(`These ACL rules can be stored once all servers run a version that tolerates this: ${warning}`);
  } catch (thrown) {
    throw thrown instanceof InputError ? rejected(`Failed to parse ACL rules: ${thrown.detail}`) : thrown;
  }
}

function checkName(name: string): void {
  if (name === '') throw rejected('Invalid Policy: no Name is set');
  const fault = policyNameFault(name);
  if (fault !== undefined) throw rejected(`Invalid Policy: invalid Name. ${fault}`);
}
