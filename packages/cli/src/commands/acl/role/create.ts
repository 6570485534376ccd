import { CommandFailure, withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { defineAclCommand, requireFlags } from '../shared/command.ts';
import { grantFlags, loadGrants } from '../shared/grants.ts';
import { outputFlags, show } from '../shared/output.ts';
import { templateFlags } from '../shared/templates.ts';
import { renderRole } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'Create a role',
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
