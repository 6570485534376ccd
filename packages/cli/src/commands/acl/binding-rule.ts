import type { ApiBindingRule, BindingRuleInput } from '@lictor/sdk';
import { CommandFailure, type Invocation, withErrorPrefix } from '../../framework/command.ts';
import { mapFlag, stringFlag } from '../../framework/flags.ts';
import { print } from '../../framework/io.ts';
import { defineAclCommand, noMergeFlag, requireFlags } from './shared/command.ts';
import { idFlag, resolveId } from './shared/ids.ts';
import { type Field, fieldLines, metaFields, outputFlags, section, show } from './shared/output.ts';
import { readVariables } from './shared/templates.ts';

const bindingRuleFlags = {
  description: stringFlag('Set the description of the binding rule.'),
  selector: stringFlag('Apply the rule only to logins that match this filter expression.', '', 'expression'),
  'bind-type': stringFlag(
    'Set what a login is granted: service, node, role, policy or templated-policy. A new rule has service.',
    'service',
  ),
  'bind-name': stringFlag('Set the name of what is granted. It may contain variables of the verified identity.'),
  'bind-vars': mapFlag('Use with -bind-type=templated-policy: set a variable of the template, such as name=web.'),
};

export const createCommand = defineAclCommand({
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

export const readCommand = defineAclCommand({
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

export const listCommand = defineAclCommand({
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

export const updateCommand = defineAclCommand({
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

export const deleteCommand = defineAclCommand({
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

/** Returns `base` with the fields that the given flags set. */
function readBindingRule(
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

function renderBindingRule(rule: ApiBindingRule, showsMeta: boolean): string[] {
  return [...fieldLines([['ID', rule.ID], ...details(rule, showsMeta, '     ')]), ''];
}

function renderBindingRuleList(rules: readonly ApiBindingRule[], showsMeta: boolean): string[] {
  return [...rules.flatMap((rule) => section(rule.ID, fieldLines(details(rule, showsMeta, '      ')))), ''];
}

function details(rule: ApiBindingRule, showsMeta: boolean, variableIndent: string): Field[] {
  return [
    ['AuthMethod', rule.AuthMethod],
    ['Description', rule.Description],
    ['BindType', rule.BindType],
    ['BindName', rule.BindName],
    ['BindVars', rule.BindVars?.name ? `\n${variableIndent}- Name: ${rule.BindVars.name}` : undefined],
    ['Selector', rule.Selector],
    ...metaFields(rule, showsMeta),
  ];
}
