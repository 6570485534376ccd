import { withErrorPrefix } from '../../../framework/command.ts';
import { defineAclCommand } from '../shared/command.ts';
import { idFlag, resolveId } from '../shared/ids.ts';
import { outputFlags, show } from '../shared/output.ts';
import { renderBindingRule } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'Show a binding rule',
  usage: `
Usage: {program} acl binding-rule read [options]

  Shows a binding rule with its selector and what it grants.

      $ {program} acl binding-rule read -id 43cb72df
`,
  flags: { ...outputFlags, id: idFlag('binding rule') },
  run: async (call) => {
    const { flags, client, query } = call;
    const id = await resolveId(call, 'binding rule', flags.id);
    const { value } = await withErrorPrefix(`Error reading binding rule "${id}"`, () => client().acl.bindingRules.read(id, query));
    show(call, value, renderBindingRule);
  },
});
