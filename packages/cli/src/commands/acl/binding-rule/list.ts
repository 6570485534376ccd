import { withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { defineAclCommand } from '../shared/command.ts';
import { outputFlags, show } from '../shared/output.ts';
import { renderBindingRuleList } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'List the binding rules',
  usage: `
Usage: {program} acl binding-rule list [options]

  Lists the binding rules of all auth methods, or of one.
`,
  flags: { ...outputFlags, method: stringFlag('List only the rules of this auth method.') },
  run: async (call) => {
    const { flags, client, query } = call;
    const { value } = await withErrorPrefix('Failed to retrieve the binding rule list', () =>
      client().acl.bindingRules.list({ ...query, authMethod: flags.method }),
    );
    show(call, value, renderBindingRuleList);
  },
});
