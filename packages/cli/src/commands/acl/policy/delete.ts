import { withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { print } from '../../../framework/io.ts';
import { defineAclCommand } from '../shared/command.ts';
import { idFlag, selectedId } from '../shared/ids.ts';

export const command = defineAclCommand({
  synopsis: 'Delete a policy',
  usage: `
Usage: {program} acl policy delete [options]

  Deletes a policy. Its tokens and roles lose its rules.

      $ {program} acl policy delete -name web
`,
  flags: { id: idFlag('policy'), name: stringFlag('Select the policy by its name.') },
  run: async (call) => {
    const { io, client } = call;
    const id = await selectedId(call, 'policy');
    await withErrorPrefix(`Error deleting policy "${id}"`, () => client().acl.policies.delete(id));
    print(io, `Policy "${id}" deleted successfully`);
  },
});
