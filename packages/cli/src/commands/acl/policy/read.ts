import { withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { defineAclCommand } from '../shared/command.ts';
import { idFlag, selectedId } from '../shared/ids.ts';
import { outputFlags } from '../shared/output.ts';
import { showPolicy } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'Show a policy',
  usage: `
Usage: {program} acl policy read [options]

  Shows a policy with its rules.

      $ {program} acl policy read -name web
`,
  flags: { ...outputFlags, id: idFlag('policy'), name: stringFlag('Select the policy by its name.') },
  run: async (call) => {
    const { client, query } = call;
    const id = await selectedId(call, 'policy');
    const { value } = await withErrorPrefix(`Error reading policy "${id}"`, () => client().acl.policies.read(id, query));
    showPolicy(call, value);
  },
});
