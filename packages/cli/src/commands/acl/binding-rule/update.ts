import { withErrorPrefix } from '../../../framework/command.ts';
import { defineAclCommand, noMergeFlag } from '../shared/command.ts';
import { idFlag, resolveId } from '../shared/ids.ts';
import { outputFlags, show } from '../shared/output.ts';
import { bindingRuleFlags, readBindingRule } from './input.ts';
import { renderBindingRule } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'Change a binding rule',
  usage: `
Usage: {program} acl binding-rule update [options]

  Changes the given fields of a binding rule and keeps the others. The change
  applies to later logins.

      $ {program} acl binding-rule update -id 43cb72df -selector 'value.team == web'
`,
  flags: { ...outputFlags, ...bindingRuleFlags, ...noMergeFlag, id: idFlag('binding rule') },
  run: async (call) => {
    const { flags, client } = call;
    const id = await resolveId(call, 'binding rule', flags.id);
    const { value: current } = await withErrorPrefix('Error when retrieving current binding rule', () =>
      client().acl.bindingRules.read(id),
    );
    const input = readBindingRule(call, flags['no-merge'] ? { AuthMethod: current.AuthMethod } : current);
    const updated = await withErrorPrefix(`Error updating binding rule "${id}"`, () => client().acl.bindingRules.update(id, input));
    show(call, updated, renderBindingRule);
  },
});
