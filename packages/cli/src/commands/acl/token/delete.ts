import { withErrorPrefix } from '../../../framework/command.ts';
import { print } from '../../../framework/io.ts';
import { defineAclCommand } from '../shared/command.ts';
import { accessorFlags, selectedAccessor } from '../shared/ids.ts';

export const command = defineAclCommand({
  synopsis: 'Delete a token',
  usage: `
Usage: {program} acl token delete [options]

  Deletes a token. Requests that carry it are refused from then on.

      $ {program} acl token delete -accessor-id 6a1253d2
`,
  flags: accessorFlags,
  run: async (call) => {
    const { io, client } = call;
    const id = await selectedAccessor(call);
    await withErrorPrefix('Error deleting token', () => client().acl.tokens.delete(id));
    print(io, `Token "${id}" deleted successfully`);
  },
});
