import { CommandFailure, withErrorPrefix } from '../../../framework/command.ts';
import { booleanFlag } from '../../../framework/flag-types.ts';
import { defineAclCommand } from '../shared/command.ts';
import { accessorFlags, selectedAccessor } from '../shared/ids.ts';
import { outputFlags, show } from '../shared/output.ts';
import { renderExpandedToken } from './render-expanded.ts';
import { renderToken } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'Show a token',
  usage: `
Usage: {program} acl token read [options]

  Shows a token. Every token may read itself with -self.

      $ {program} acl token read -self
      $ {program} acl token read -accessor-id 6a1253d2 -expanded
`,
  flags: {
    ...outputFlags,
    ...accessorFlags,
    self: booleanFlag('Show the token that this command uses.'),
    expanded: booleanFlag('Also show the rules of its policies, roles and identities.'),
  },
  run: async (call) => {
    const { flags, client, query } = call;
    if (flags.self && flags.expanded)
      throw new CommandFailure('Cannot use both -expanded and -self. Instead, use -expanded and -accessor-id=<accessor id>.');
    const id = flags.self ? 'self' : await selectedAccessor(call);
    await withErrorPrefix('Error reading token', async () => {
      const { tokens } = client().acl;
      if (flags.expanded) show(call, (await tokens.readExpanded(id, query)).value, renderExpandedToken);
      else show(call, (await tokens.read(id, query)).value, renderToken);
    });
  },
});
