import type { ApiGrants, ApiRole } from '@lictor/sdk';
import { CommandFailure, withErrorPrefix } from '../../framework/command.ts';
import { stringFlag } from '../../framework/flags.ts';
import { print } from '../../framework/io.ts';
import { defineAclCommand, noMergeFlag, requireFlags, setsField } from './shared/command.ts';
import { addLinks, addNodeIdentities, addServiceIdentities, grantFlags, loadGrants } from './shared/grants.ts';
import { idFlag, selectedId } from './shared/ids.ts';
import { fieldLines, grantLines, metaFields, outputFlags, section, show } from './shared/output.ts';
import { templateFlags, templateUpdateFlags, updatedTemplates } from './shared/templates.ts';

export const createCommand = defineAclCommand({
  usage: `
Usage: {program} acl role create [options]

  Creates a role that grants at least one policy, identity or templated
  policy.

      $ {program} acl role create -name frontend -policy-name web -service-identity web
`,
  flags: {
    ...outputFlags,
    ...grantFlags,
    ...templateFlags,
    name: stringFlag('Set the name of the role. Required.'),
    description: stringFlag('Set the description of the role.'),
  },
  run: async (call) => {
    const { flags, client } = call;
    requireFlags(flags, 'name');
    const grants = await loadGrants(call);
    if (Object.values(grants).flat().length === 0) {
      throw new CommandFailure(
        'Cannot create a role without specifying -policy-name, -policy-id, -service-identity, -node-identity, -templated-policy-file or -templated-policy at least once',
      );
    }
    const input = { Name: flags.name, Description: flags.description, ...grants };
    const created = await withErrorPrefix('Failed to create new role', () => client().acl.roles.create(input));
    show(call, created, renderRole);
  },
});

export const readCommand = defineAclCommand({
  usage: `
Usage: {program} acl role read [options]

  Shows a role with what it grants.

      $ {program} acl role read -name frontend
`,
  flags: { ...outputFlags, id: idFlag('role'), name: stringFlag('Select the role by its name.') },
  run: async (call) => {
    const { client, query } = call;
    const id = await selectedId(call, 'role');
    const { value } = await withErrorPrefix(`Error reading role "${id}"`, () => client().acl.roles.read(id, query));
    show(call, value, renderRole);
  },
});

export const listCommand = defineAclCommand({
  usage: `
Usage: {program} acl role list [options]

  Lists the roles with what they grant.
`,
  flags: outputFlags,
  run: async (call) => {
    const { client, query } = call;
    const { value } = await withErrorPrefix('Failed to retrieve the role list', () => client().acl.roles.list(query));
    show(call, value, renderRoleList);
  },
});

export const updateCommand = defineAclCommand({
  usage: `
Usage: {program} acl role update [options]

  Changes a role. The given policies and identities are added to those that it
  has, or replace them with -no-merge.

      $ {program} acl role update -name frontend -policy-name metrics
`,
  flags: {
    ...outputFlags,
    ...grantFlags,
    ...templateUpdateFlags,
    ...noMergeFlag,
    id: idFlag('role'),
    name: stringFlag('Select the role by its name. With -id, rename it.'),
    description: stringFlag('Set the description of the role.'),
  },
  run: async (call) => {
    const { flags, client } = call;
    const id = await selectedId(call, 'role');
    const { value: current } = await withErrorPrefix('Error when retrieving current role', () => client().acl.roles.read(id));
    const kept: ApiGrants = flags['no-merge'] ? {} : current;
    const input = {
      Name: flags.name || current.Name,
      Description: setsField(call, 'description') ? flags.description : current.Description,
      Policies: await addLinks(call, 'policy', { names: flags['policy-name'], ids: flags['policy-id'] }, kept.Policies),
      ServiceIdentities: addServiceIdentities(flags['service-identity'], kept.ServiceIdentities),
      NodeIdentities: addNodeIdentities(flags['node-identity'], kept.NodeIdentities),
      TemplatedPolicies: await updatedTemplates(call, kept.TemplatedPolicies),
    };
    const updated = await withErrorPrefix(`Error updating role "${id}"`, () => client().acl.roles.update(id, input));
    show(call, updated, renderRole);
  },
});

export const deleteCommand = defineAclCommand({
  usage: `
Usage: {program} acl role delete [options]

  Deletes a role. Its tokens lose what it granted.

      $ {program} acl role delete -name frontend
`,
  flags: { id: idFlag('role'), name: stringFlag('Select the role by its name.') },
  run: async (call) => {
    const { io, client } = call;
    const id = await selectedId(call, 'role');
    await withErrorPrefix(`Error deleting role "${id}"`, () => client().acl.roles.delete(id));
    print(io, `Role "${id}" deleted successfully`);
  },
});

function renderRole(role: ApiRole, showsMeta: boolean): string[] {
  return [
    ...fieldLines([
      ['ID', role.ID],
      ['Name', role.Name],
    ]),
    ...details(role, showsMeta),
    '',
  ];
}

function renderRoleList(roles: readonly ApiRole[], showsMeta: boolean): string[] {
  return [...roles.flatMap((role) => section(role.Name, [...fieldLines([['ID', role.ID]]), ...details(role, showsMeta)])), ''];
}

function details(role: ApiRole, showsMeta: boolean): string[] {
  return [...fieldLines([['Description', role.Description], ...metaFields(role, showsMeta)]), ...grantLines(role)];
}
