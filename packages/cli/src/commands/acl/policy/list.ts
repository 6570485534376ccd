import { withErrorPrefix } from '../../../framework/command.ts';
import { defineAclCommand } from '../shared/command.ts';
import { outputFlags, show } from '../shared/output.ts';
import { renderPolicyList } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'List the policies',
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
