import { withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { defineAclCommand, requireFlags } from '../shared/command.ts';
import { outputFlags } from '../shared/output.ts';
import { loadRules, policyFlags } from './input.ts';
import { showPolicy } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'Create a policy',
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
