import { CommandFailure, defineApiCommand, withErrorPrefix } from '../framework/command.ts';
import { serverFlags } from '../framework/http-flags.ts';

export const command = defineApiCommand({
  usage: `
Usage: {program} logout [options]

  Deletes the token that the command is called with. The token must come from
  "{program} login", and needs no permission.

      $ {program} logout -token-file=lictor.token
`,
  flags: serverFlags,
  run: async ({ args, client }) => {
    if (args.length > 0) throw new CommandFailure('Should have no non-flag arguments.');
    await withErrorPrefix('Error destroying token', () => client().acl.logout());
  },
});
