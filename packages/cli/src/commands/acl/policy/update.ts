import { withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { defineAclCommand, noMergeFlag, setsField } from '../shared/command.ts';
import { idFlag, selectedId } from '../shared/ids.ts';
import { outputFlags } from '../shared/output.ts';
import { loadRules, policyFlags } from './input.ts';
import { showPolicy } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'Change a policy',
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
