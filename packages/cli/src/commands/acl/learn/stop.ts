import { withErrorPrefix } from '../../../framework/command.ts';
import { print } from '../../../framework/io.ts';
import { defineAclCommand } from '../shared/command.ts';
import { resolveTokenArgument } from '../shared/ids.ts';

export const command = defineAclCommand({
  synopsis: 'Stop recording what a token needs',
  usage: `
Usage: {program} acl learn stop [options] TOKEN

  Ends the learning mode of a token and keeps its record.

  TOKEN is an accessor ID, a unique prefix of one, "self" or "anonymous".
`,
  flags: {},
  maxArguments: 1,
  run: async (call) => {
    const { args, io, client } = call;
    const id = await resolveTokenArgument(call, args[0]);
    await withErrorPrefix('Error stopping learning mode', () => client().acl.learn.stop(id));
    print(io, `Token "${id}" has left learning mode`);
  },
});
