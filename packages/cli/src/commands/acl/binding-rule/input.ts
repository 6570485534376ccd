import type { BindingRuleInput } from '@lictor/sdk';
import { CommandFailure, type Invocation } from '../../../framework/command.ts';
import { mapFlag, stringFlag } from '../../../framework/flag-types.ts';
import { requireFlags } from '../shared/command.ts';
import { readVariables } from '../shared/templates.ts';

export const bindingRuleFlags = {
  description: stringFlag('Set the description of the binding rule.'),
  selector: stringFlag('Apply the rule only to logins that match this filter expression.', '', 'expression'),
  'bind-type': stringFlag(
    'Set what a login is granted: service, node, role, policy or templated-policy. A new rule has service.',
    'service',
  ),
  'bind-name': stringFlag('Set the name of what is granted. It may contain variables of the verified identity.'),
  'bind-vars': mapFlag('Use with -bind-type=templated-policy: set a variable of the template, such as name=web.'),
};

/** Returns `base` with the fields that the given flags set. */
export function readBindingRule(
  { flags, given }: Invocation<typeof bindingRuleFlags>,
  base: Pick<BindingRuleInput, 'AuthMethod'> & Partial<BindingRuleInput>,
): BindingRuleInput {
  const value = (flag: 'description' | 'selector' | 'bind-type' | 'bind-name', current: string | undefined): string =>
    given.has(flag) ? flags[flag] : (current ?? flags[flag]);
  if (base.BindName === undefined) requireFlags(flags, 'bind-type', 'bind-name');
  const BindType = value('bind-type', base.BindType);
  const isTemplated = BindType === 'templated-policy';
  if (given.has('bind-vars') && !isTemplated) throw new CommandFailure('Cannot specify -bind-vars when -bind-type is not templated-policy');
  return {
    AuthMethod: base.AuthMethod,
    Description: value('description', base.Description),
    Selector: value('selector', base.Selector),
    BindType,
    BindName: value('bind-name', base.BindName),
    BindVars: isTemplated ? (readVariables(Object.entries(flags['bind-vars'])) ?? base.BindVars) : undefined,
  };
}
