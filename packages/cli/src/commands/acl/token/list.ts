import { withErrorPrefix } from '../../../framework/command.ts';
import { defineAclCommand } from '../shared/command.ts';
import { outputFlags, show } from '../shared/output.ts';
import { renderTokenList } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'List the tokens',
  usage: `
Usage: {program} acl token list [options]

  Lists the tokens. Their secrets are shown only to a token that may write
  ACLs.
`,
  flags: outputFlags,
  run: async (call) => {
    const { client, query } = call;
    const { value } = await withErrorPrefix('Failed to retrieve the token list', () => client().acl.tokens.list(query));
    show(call, value, renderTokenList);
  },
});
