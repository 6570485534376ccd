import { withErrorPrefix } from '../../../framework/command.ts';
import { defineAclCommand } from '../shared/command.ts';
import { outputFlags, show } from '../shared/output.ts';
import { renderAuthMethodList } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'List the auth methods',
  usage: `
Usage: {program} acl auth-method list [options]

  Lists the auth methods, without their configuration.
`,
  flags: outputFlags,
  run: async (call) => {
    const { client, query } = call;
    const { value } = await withErrorPrefix('Failed to retrieve the auth method list', () => client().acl.authMethods.list(query));
    show(call, value, renderAuthMethodList);
  },
});
