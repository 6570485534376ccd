import { withErrorPrefix } from '../../../framework/command.ts';
import { defineAclCommand } from '../shared/command.ts';
import { formatFlags, show } from '../shared/output.ts';

export const command = defineAclCommand({
  synopsis: 'List the policy templates',
  usage: `
Usage: {program} acl templated-policy list [options]

  Lists the names of the templates.
`,
  flags: formatFlags,
  run: async (call) => {
    const { client, query } = call;
    const { value } = await withErrorPrefix('Failed to retrieve the templated policies list', () => client().acl.templates(query));
    show(call, value, (templates) => [...Object.keys(templates).sort(), '']);
  },
});
