import { withErrorPrefix } from '../../../framework/command.ts';
import { print } from '../../../framework/io.ts';
import { defineAclCommand } from '../shared/command.ts';
import { resolveTokenArgument } from '../shared/ids.ts';

export const command = defineAclCommand({
  synopsis: 'Start recording what a token needs',
  usage: `
Usage: {program} acl learn start [options] TOKEN

  Starts a new record of the permissions that a token uses or is refused in
  this datacenter. The token gains no permission.

  TOKEN is an accessor ID, a unique prefix of one, "self" or "anonymous".
`,
  flags: {},
  maxArguments: 1,
  run: async (call) => {
    const { args, io, client } = call;
    const id = await resolveTokenArgument(call, args[0]);
    await withErrorPrefix('Error starting learning mode', () => client().acl.learn.start(id));
    print(io, `Token "${id}" is in learning mode`);
  },
});
