import { LictorError, rejected } from '@lictor/protocol/internal';
import type { ServerAclConfig } from '../../../acl/config.ts';
import type { AclLeader } from '../../../acl/leader.ts';
import { listReplicas, readReplicas } from '../../../acl/replication/changes.ts';
import { importToken } from '../../../acl/token-writer.ts';
import type { VerifierOf } from '../../../auth-methods/verifiers.ts';
import { ACL_POLICY_SET, ACL_ROLE_SET } from '../../../fsm/commands/acl.ts';
import { isUuid } from '../../../fsm/prepared-query/guards.ts';
import { requireReachedIndex } from '../../../replication/batches.ts';
import type { AsyncReadEndpoints, ReadEndpoints, WriteEndpoints } from '../../types.ts';
import { requireAuthMethods } from './auth-method.ts';
import { writeBindingRule } from './binding-rule.ts';
import { policyRow } from './policy.ts';
import { roleRow } from './role.ts';

/** The reads by which secondary datacenters replicate ACLs from the primary. */
export const aclReplicationReads = {
  'ACL.ReplicaList': (reader, { hasTokens, knownIndex }) => {
    requireReachedIndex(reader, knownIndex);
    return listReplicas(reader, hasTokens);
  },
  'ACL.ReplicaRead': (reader, { kind, ids }) => readReplicas(reader, kind, ids),
} satisfies ReadEndpoints;

export function createAclReplicationAsyncReads(acl: AclLeader) {
  return {
    'ACL.ReplicationStatus': (_request, context) => Promise.resolve({ index: context.reader().appliedIndex, value: acl.replicationStatus }),
  } satisfies AsyncReadEndpoints;
}

/** Creates the write by which rows of another cluster keep their IDs, so that links between them, and tools that know them, stay valid. */
export function createAclImportWrites(config: ServerAclConfig, acl: AclLeader, verifierOf: VerifierOf) {
  return {
    'ACL.Import': async (request, context) => {
      const { Policy, Role, BindingRule, Token } = request;
      const ids = [Policy?.ID, Role?.ID, BindingRule?.ID, Token?.AccessorID].filter((id) => id !== undefined);
      if (ids.length !== 1 || !ids.every(isUuid)) {
        throw new LictorError('invalid-argument', 'An import has exactly one Policy, Role, BindingRule or Token, whose ID is a UUID');
      }
      const isLocal = BindingRule !== undefined || Token?.Local === true;
      if (!isLocal && !acl.isPrimary) throw rejected('Policies, roles and global tokens are imported in the primary datacenter');
      if (isLocal) requireAuthMethods(config, context);

      if (Policy) await context.propose(ACL_POLICY_SET, { row: policyRow(Policy, context), isUpdate: false });
      if (Role) await context.propose(ACL_ROLE_SET, { row: roleRow(Role, context), isUpdate: false });
      if (BindingRule) await writeBindingRule(BindingRule, true, verifierOf, context);
      if (Token) await importToken(Token, context);
      return { index: context.reader().appliedIndex, value: undefined };
    },
  } satisfies WriteEndpoints;
}
