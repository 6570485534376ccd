import { withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { defineAclCommand, requireFlags } from '../shared/command.ts';
import { outputFlags, show } from '../shared/output.ts';
import { bindingRuleFlags, readBindingRule } from './input.ts';
import { renderBindingRule } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'Create a binding rule',
  usage: `
Usage: {program} acl binding-rule create [options]

  Creates a rule that grants an identity, a role or a policy to the logins of
  an auth method.

      $ {program} acl binding-rule create -method k8s -bind-name '\${serviceaccount.name}'
`,
  flags: { ...outputFlags, ...bindingRuleFlags, method: stringFlag('Set the auth method that the rule belongs to. Required.') },
  run: async (call) => {
    const { flags, client } = call;
    requireFlags(flags, 'method');
    const input = readBindingRule(call, { AuthMethod: flags.method });
    const created = await withErrorPrefix('Failed to create new binding rule', () => client().acl.bindingRules.create(input));
    show(call, created, renderBindingRule);
  },
});
