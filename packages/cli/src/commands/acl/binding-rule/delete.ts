import { withErrorPrefix } from '../../../framework/command.ts';
import { print } from '../../../framework/io.ts';
import { defineAclCommand } from '../shared/command.ts';
import { idFlag, resolveId } from '../shared/ids.ts';

export const command = defineAclCommand({
  synopsis: 'Delete a binding rule',
  usage: `
Usage: {program} acl binding-rule delete [options]

  Deletes a binding rule. The tokens of earlier logins keep what it granted.

      $ {program} acl binding-rule delete -id 43cb72df
`,
  flags: { id: idFlag('binding rule') },
  run: async (call) => {
    const { flags, io, client } = call;
    const id = await resolveId(call, 'binding rule', flags.id);
    await withErrorPrefix(`Error deleting binding rule "${id}"`, () => client().acl.bindingRules.delete(id));
    print(io, `Binding rule "${id}" deleted successfully`);
  },
});
