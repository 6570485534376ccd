import { randomUuid } from '@lictor/base';
import { roleNameFault } from '@lictor/mesh/internal';
import { type AclRole, LictorError, rejected } from '@lictor/protocol/internal';
import { normalizeGrants } from '../../../acl/grants.ts';
import type { AclLeader } from '../../../acl/leader.ts';
import { findLinked, linksTo, presentRole } from '../../../acl/links.ts';
import { type AclWriterDeps, toRow } from '../../../acl/rows.ts';
import { ACL_ROLE_DELETE, ACL_ROLE_SET } from '../../../fsm/commands/acl.ts';
import { isUuid } from '../../../fsm/prepared-query/guards.ts';
import { aclRolesTable } from '../../../state/tables/acl.ts';
import { rowKey } from '../../../state/tables/keys.ts';
import type { ReadEndpoints, WriteEndpoints } from '../../types.ts';
import { timed } from '../shared/wrappers.ts';

export const aclRoleReads = {
  'ACL.RoleRead': (reader, { id, name }) => {
    const role = findLinked(reader, aclRolesTable, { ID: id, Name: name });
    return role === undefined ? null : presentRole(reader, role);
  },
  'ACL.RoleList': (reader, { policy }) =>
    Array.from(reader.scan(aclRolesTable), (role) => presentRole(reader, role))
      .filter(({ Policies }) => policy === '' || linksTo(Policies, policy))
      .sort((a, b) => (rowKey(a.Name) < rowKey(b.Name) ? -1 : 1)),
} satisfies ReadEndpoints;

export function createAclRoleWrites(acl: AclLeader) {
  return {
    'ACL.RoleSet': timed<'ACL.RoleSet'>('acl.role.upsert', async (role, context) => {
      if (!acl.isPrimary) return acl.forwardToPrimary('ACL.RoleSet', role, context.options);
      const row = roleRow(role, context);
      const { index, result } = await context.propose<AclRole>(ACL_ROLE_SET, { row, isUpdate: role.ID !== '' });
      return { index, value: presentRole(context.reader(), result) };
    }),
    'ACL.RoleDelete': timed<'ACL.RoleDelete'>('acl.role.delete', async ({ id }, context) => {
      if (!acl.isPrimary) return acl.forwardToPrimary('ACL.RoleDelete', { id }, context.options);
      const { index, result: existed } = await context.propose<boolean>(ACL_ROLE_DELETE, { id });
      if (!existed) throw new LictorError('not-found', 'Cannot find role to delete');
      return { index, value: undefined };
    }),
  } satisfies WriteEndpoints;
}

/** Validates a role and returns its row, with a new ID unless it has one. @throws LictorError */
export function roleRow(role: AclRole, deps: AclWriterDeps): AclRole {
  const { ID, Name, Description } = role;
  if (Name === '') throw rejected('Invalid Role: no Name is set');
  const fault = roleNameFault(Name);
  if (fault !== undefined) throw rejected(`Invalid Role: invalid Name. ${fault}`);
  if (ID !== '' && !isUuid(ID)) throw rejected('Role ID invalid UUID');
  const grants = normalizeGrants(deps.reader(), role, 'role');
  return { ID: rowKey(ID) || randomUuid(deps.random), ...toRow({ Name, Description, ...grants }) };
}
