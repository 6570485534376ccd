import { syntheticPolicies } from '@lictor/mesh/internal';
import type { AclGrants, AclRuleSource, AclToken, ResolvedToken } from '@lictor/protocol/internal';
import { aclLearningModesTable, aclPoliciesTable, aclRolesTable } from '../state/tables/acl.ts';
import { rowKey } from '../state/tables/keys.ts';
import type { StateReader } from '../state/types.ts';

export type RowReader = Pick<StateReader, 'get'>;

/** Collects the rules that a stored token has in a datacenter. Links to deleted policies and roles are ignored. */
export function resolveStoredToken(reader: RowReader, token: AclToken, datacenter: string): ResolvedToken {
  const roles = token.Roles.flatMap(({ ID }) => reader.get(aclRolesTable, rowKey(ID)) ?? []);
  const ofRoles = roles.flatMap((role) =>
    sourcesOf(reader, role, datacenter).map(({ origin, rules }) => ({ origin: `${origin} of role "${role.Name}"`, rules })),
  );
  return {
    accessorId: token.AccessorID,
    expiresAtMs: token.ExpirationTime === '' ? 0 : Date.parse(token.ExpirationTime),
    sources: [...sourcesOf(reader, token, datacenter), ...ofRoles],
    ...learningModeOf(reader, token.AccessorID),
  };
}

export function learningModeOf(reader: RowReader, accessorId: string): Pick<ResolvedToken, 'isLearning' | 'recordedSince'> {
  const mode = reader.get(aclLearningModesTable, rowKey(accessorId));
  return { isLearning: mode?.IsLearning ?? false, recordedSince: mode?.ModifyIndex ?? 0 };
}

function sourcesOf(reader: RowReader, grants: AclGrants, datacenter: string): AclRuleSource[] {
  const policies = grants.Policies.flatMap(({ ID }) => reader.get(aclPoliciesTable, rowKey(ID)) ?? []);
  const linked = policies.map(({ Name, Rules, Datacenters }) => ({ origin: `policy "${Name}"`, rules: Rules, datacenters: Datacenters }));
  return [...linked, ...syntheticPolicies(grants)]
    .filter(({ datacenters }) => datacenters.length === 0 || datacenters.some((name) => rowKey(name) === datacenter))
    .map(({ origin, rules }) => ({ origin, rules }));
}
