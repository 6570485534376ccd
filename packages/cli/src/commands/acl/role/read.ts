import { withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { defineAclCommand } from '../shared/command.ts';
import { idFlag, selectedId } from '../shared/ids.ts';
import { outputFlags, show } from '../shared/output.ts';
import { renderRole } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'Show a role',
  usage: `
Usage: {program} acl role read [options]

  Shows a role with what it grants.

      $ {program} acl role read -name frontend
`,
  flags: { ...outputFlags, id: idFlag('role'), name: stringFlag('Select the role by its name.') },
  run: async (call) => {
    const { client, query } = call;
    const id = await selectedId(call, 'role');
    const { value } = await withErrorPrefix(`Error reading role "${id}"`, () => client().acl.roles.read(id, query));
    show(call, value, renderRole);
  },
});
