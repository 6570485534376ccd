import { withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { print } from '../../../framework/io.ts';
import { defineAclCommand } from '../shared/command.ts';
import { idFlag, selectedId } from '../shared/ids.ts';

export const command = defineAclCommand({
  synopsis: 'Delete a role',
  usage: `
Usage: {program} acl role delete [options]

  Deletes a role. Its tokens lose what it granted.

      $ {program} acl role delete -name frontend
`,
  flags: { id: idFlag('role'), name: stringFlag('Select the role by its name.') },
  run: async (call) => {
    const { io, client } = call;
    const id = await selectedId(call, 'role');
    await withErrorPrefix(`Error deleting role "${id}"`, () => client().acl.roles.delete(id));
    print(io, `Role "${id}" deleted successfully`);
  },
});
