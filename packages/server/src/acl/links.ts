import { type AclLink, type AclPolicy, type AclRole, type AclToken, rejected } from '@lictor/protocol/internal';
import { aclPoliciesTable, aclRolesTable } from '../state/tables/acl.ts';
import { rowKey } from '../state/tables/keys.ts';
import type { StateReader, Table } from '../state/types.ts';

type Linkable = AclPolicy | AclRole;

/** The policy or role with the link's id, or with its name when it has no id. */
export function findLinked<Row extends Linkable>(reader: StateReader, table: Table<Row>, { ID, Name }: AclLink): Row | undefined {
  return ID === '' ? [...reader.find(table, 'name', rowKey(Name))][0] : reader.get(table, rowKey(ID));
}

/** Returns the linked policies or roles that still exist, without duplicates. */
export function followLinks<Row extends Linkable>(reader: StateReader, table: Table<Row>, links: readonly AclLink[]): Row[] {
  return [...new Set(links.flatMap((link) => findLinked(reader, table, link) ?? []))];
}

/**
 * Returns links in their stored form: without duplicates, and by ID only, because names can change.
 * @throws LictorError for a link to an unknown policy or role
 */
export function normalizeLinks<Row extends Linkable>(
  reader: StateReader,
  table: Table<Row>,
  noun: string,
  links: readonly AclLink[],
): AclLink[] {
  const dead = links.find((link) => findLinked(reader, table, link) === undefined);
  if (dead === undefined) return followLinks(reader, table, links).map(({ ID }) => ({ ID, Name: '' }));
  throw rejected(`No such ACL ${noun} with ${dead.ID === '' ? 'name' : 'ID'} ${JSON.stringify(dead.ID || dead.Name)}`);
}

/** Returns a token as the API shows it: its links have the current names, and links to deleted policies and roles are left out. */
export function presentToken(reader: StateReader, token: AclToken): AclToken {
  return {
    ...token,
    Policies: presentLinks(reader, aclPoliciesTable, token.Policies),
    Roles: presentLinks(reader, aclRolesTable, token.Roles),
  };
}

export function presentRole(reader: StateReader, role: AclRole): AclRole {
  return { ...role, Policies: presentLinks(reader, aclPoliciesTable, role.Policies) };
}

export function linksTo(links: readonly AclLink[], id: string): boolean {
  return links.some(({ ID }) => rowKey(ID) === rowKey(id));
}

function presentLinks<Row extends Linkable>(reader: StateReader, table: Table<Row>, links: readonly AclLink[]): AclLink[] {
  const present: AclLink[] = [];
  for (const { ID } of links) {
    const target = reader.get(table, rowKey(ID));
    if (target !== undefined) present.push({ ID, Name: target.Name });
  }
  return present;
}
