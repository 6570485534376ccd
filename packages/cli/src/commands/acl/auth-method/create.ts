import { withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { defineAclCommand, requireFlags } from '../shared/command.ts';
import { outputFlags, show } from '../shared/output.ts';
import { authMethodFlags, loadAuthMethod } from './input.ts';
import { renderAuthMethod } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'Create an auth method',
  usage: `
Usage: {program} acl auth-method create [options]

  Creates an auth method. Its logins succeed once a binding rule matches them.

      $ {program} acl auth-method create -name ci -type jwt -config @ci.json
`,
  flags: {
    ...outputFlags,
    ...authMethodFlags,
    name: stringFlag('Set the name of the auth method. Required.'),
    type: stringFlag('Set the type: kubernetes, jwt, oidc or aws-iam. Required.'),
  },
  run: async (call) => {
    const { flags, client } = call;
    requireFlags(flags, 'type', 'name');
    const input = await loadAuthMethod(call, { Name: flags.name, Type: flags.type });
    const created = await withErrorPrefix('Failed to create new auth method', () => client().acl.authMethods.create(input));
    show(call, created, renderAuthMethod);
  },
});
