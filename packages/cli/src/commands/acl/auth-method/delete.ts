import { withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { print } from '../../../framework/io.ts';
import { defineAclCommand, requireFlags } from '../shared/command.ts';

export const command = defineAclCommand({
  synopsis: 'Delete an auth method',
  usage: `
Usage: {program} acl auth-method delete [options]

  Deletes an auth method with its binding rules and the tokens of its logins.

      $ {program} acl auth-method delete -name ci
`,
  flags: { name: stringFlag('Select the auth method by its name.') },
  run: async ({ flags, io, client }) => {
    requireFlags(flags, 'name');
    await withErrorPrefix(`Error deleting auth method "${flags.name}"`, () => client().acl.authMethods.delete(flags.name));
    print(io, `Auth method "${flags.name}" deleted successfully`);
  },
});
