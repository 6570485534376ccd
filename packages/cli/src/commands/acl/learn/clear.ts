import { withErrorPrefix } from '../../../framework/command.ts';
import { print } from '../../../framework/io.ts';
import { defineAclCommand } from '../shared/command.ts';
import { resolveTokenArgument } from '../shared/ids.ts';

export const command = defineAclCommand({
  synopsis: 'Delete what was recorded of a token',
  usage: `
Usage: {program} acl learn clear [options] TOKEN

  Deletes the record of a token and ends its learning mode.

  TOKEN is an accessor ID, a unique prefix of one, "self" or "anonymous".
`,
  flags: {},
  maxArguments: 1,
  run: async (call) => {
    const { args, io, client } = call;
    const id = await resolveTokenArgument(call, args[0]);
    await withErrorPrefix('Error deleting the record', () => client().acl.learn.clear(id));
    print(io, `The record of token "${id}" was deleted`);
  },
});
