import type { ApiPolicy, PolicySummary } from '@lictor/sdk';
import { withErrorPrefix } from '../../framework/command.ts';
import { listFlag, stringFlag } from '../../framework/flags.ts';
import { print, printError } from '../../framework/io.ts';
import { defineAclCommand, noMergeFlag, requireFlags, setsField } from './shared/command.ts';
import { idFlag, selectedId } from './shared/ids.ts';
import { type Field, fieldLines, metaFields, outputFlags, section, show } from './shared/output.ts';

const policyFlags = {
  description: stringFlag('Set the description of the policy.'),
  rules: stringFlag('Set the rules, in HCL or JSON: as text, as @FILE, or - for standard input.'),
  'valid-datacenter': listFlag('Apply the policy only in this datacenter. May be given more than once. A new policy applies in all.'),
};

export const createCommand = defineAclCommand({
  usage: `
Usage: {program} acl policy create [options]

  Creates a policy from rules in HCL or JSON.

      $ {program} acl policy create -name web -rules @web.hcl
      $ {program} acl policy create -name operator -rules 'operator = "read"'
`,
  flags: { ...outputFlags, ...policyFlags, name: stringFlag('Set the name of the policy. Required.') },
  run: async (call) => {
    const { flags, io, client } = call;
    requireFlags(flags, 'name');
    const { loadRules } = await import('./policy-rules.ts');
    const input = {
      Name: flags.name,
      Description: flags.description,
      Rules: await loadRules(flags.rules, io),
      Datacenters: flags['valid-datacenter'],
    };
    const created = await withErrorPrefix('Failed to create new policy', () => client().acl.policies.create(input));
    showPolicy(call, created);
  },
});

export const readCommand = defineAclCommand({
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

export const listCommand = defineAclCommand({
  usage: `
Usage: {program} acl policy list [options]

  Lists the policies, without their rules.
`,
  flags: outputFlags,
  run: async (call) => {
    const { client, query } = call;
    const { value } = await withErrorPrefix('Failed to retrieve the policy list', () => client().acl.policies.list(query));
    show(call, value, renderPolicyList);
  },
});

export const updateCommand = defineAclCommand({
  usage: `
Usage: {program} acl policy update [options]

  Changes the given fields of a policy and keeps the others. -rules replaces
  all of its rules.

      $ {program} acl policy update -name web -rules @web.hcl
`,
  flags: {
    ...outputFlags,
    ...policyFlags,
    ...noMergeFlag,
    id: idFlag('policy'),
    name: stringFlag('Select the policy by its name. With -id, rename it.'),
  },
  run: async (call) => {
    const { flags, io, client } = call;
    const id = await selectedId(call, 'policy');
    const { value: current } = await withErrorPrefix('Error when retrieving current policy', () => client().acl.policies.read(id));
    const { loadRules } = await import('./policy-rules.ts');
    const input = {
      ...current,
      Name: flags.name || current.Name,
      ...(setsField(call, 'description') && { Description: flags.description }),
      ...(setsField(call, 'rules') && { Rules: await loadRules(flags.rules, io) }),
      ...(setsField(call, 'valid-datacenter') && { Datacenters: flags['valid-datacenter'] }),
    };
    const updated = await withErrorPrefix(`Error updating policy "${id}"`, () => client().acl.policies.update(id, input));
    showPolicy(call, updated);
  },
});

export const deleteCommand = defineAclCommand({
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

export function renderPolicy(policy: ApiPolicy, showsMeta: boolean): string[] {
  return [...fieldLines([['ID', policy.ID], ['Name', policy.Name], ...details(policy, showsMeta)]), 'Rules:', policy.Rules];
}

/** Prints a policy, and its warnings on standard error. */
function showPolicy(call: Parameters<typeof show>[0], policy: ApiPolicy): void {
  show(call, policy, renderPolicy);
  for (const warning of policy.Warnings ?? []) printError(call.io, `Warning: ${warning}`);
}

function renderPolicyList(policies: readonly PolicySummary[], showsMeta: boolean): string[] {
  return [...policies.flatMap((policy) => section(policy.Name, fieldLines([['ID', policy.ID], ...details(policy, showsMeta)]))), ''];
}

function details(policy: PolicySummary, showsMeta: boolean): Field[] {
  return [['Description', policy.Description], ['Datacenters', policy.Datacenters?.join(', ') ?? ''], ...metaFields(policy, showsMeta)];
}
