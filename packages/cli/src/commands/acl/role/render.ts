import type { ApiRole } from '@lictor/sdk';
import { fieldLines, metaFields, section } from '../shared/output.ts';
import { grantLines } from '../shared/render-grants.ts';

export function renderRole(role: ApiRole, showsMeta: boolean): string[] {
  return [
    ...fieldLines([
      ['ID', role.ID],
      ['Name', role.Name],
    ]),
    ...details(role, showsMeta),
    '',
  ];
}

export function renderRoleList(roles: readonly ApiRole[], showsMeta: boolean): string[] {
  return [...roles.flatMap((role) => section(role.Name, [...fieldLines([['ID', role.ID]]), ...details(role, showsMeta)])), ''];
}

function details(role: ApiRole, showsMeta: boolean): string[] {
  return [...fieldLines([['Description', role.Description], ...metaFields(role, showsMeta)]), ...grantLines(role)];
}
