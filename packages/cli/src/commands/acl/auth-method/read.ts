import { withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { defineAclCommand, requireFlags } from '../shared/command.ts';
import { outputFlags, show } from '../shared/output.ts';
import { renderAuthMethod } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'Show an auth method',
  usage: `
Usage: {program} acl auth-method read [options]

  Shows an auth method with its configuration. Its secrets are shown only to a
  token that may write ACLs.

      $ {program} acl auth-method read -name ci
`,
  flags: { ...outputFlags, name: stringFlag('Select the auth method by its name.') },
  run: async (call) => {
    const { flags, client, query } = call;
    requireFlags(flags, 'name');
    const { value } = await withErrorPrefix(`Error reading auth method "${flags.name}"`, () =>
      client().acl.authMethods.read(flags.name, query),
    );
    show(call, value, renderAuthMethod);
  },
});
