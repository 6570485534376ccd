import { withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { defineAclCommand } from '../shared/command.ts';
import { accessorFlags, selectedAccessor } from '../shared/ids.ts';
import { outputFlags, show } from '../shared/output.ts';
import { renderToken } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'Copy a token with a new secret',
  usage: `
Usage: {program} acl token clone [options]

  Creates a token with the permissions of another one. To change a secret,
  clone its token, hand out the clone, and delete the original.

      $ {program} acl token clone -accessor-id 6a1253d2
`,
  flags: { ...outputFlags, ...accessorFlags, description: stringFlag('Set the description of the clone. Default: that of the original.') },
  run: async (call) => {
    const { flags, client } = call;
    const id = await selectedAccessor(call);
    const clone = await withErrorPrefix('Error cloning token', () => client().acl.tokens.clone(id, flags.description));
    show(call, clone, renderToken);
  },
});
