import { withErrorPrefix } from '../../../framework/command.ts';
import { defineAclCommand } from '../shared/command.ts';
import { outputFlags, show } from '../shared/output.ts';
import { renderRoleList } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'List the roles',
  usage: `
Usage: {program} acl role list [options]

  Lists the roles with what they grant.
`,
  flags: outputFlags,
  run: async (call) => {
    const { client, query } = call;
    const { value } = await withErrorPrefix('Failed to retrieve the role list', () => client().acl.roles.list(query));
    show(call, value, renderRoleList);
  },
});
