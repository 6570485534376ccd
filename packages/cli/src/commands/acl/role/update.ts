import type { ApiGrants } from '@lictor/sdk';
import { withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { defineAclCommand, noMergeFlag, setsField } from '../shared/command.ts';
import { addLinks, addNodeIdentities, addServiceIdentities, grantFlags } from '../shared/grants.ts';
import { idFlag, selectedId } from '../shared/ids.ts';
import { outputFlags, show } from '../shared/output.ts';
import { templateUpdateFlags, updatedTemplates } from '../shared/templates.ts';
import { renderRole } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'Change a role',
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
