import { withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { defineAclCommand, noMergeFlag, requireFlags } from '../shared/command.ts';
import { outputFlags, show } from '../shared/output.ts';
import { authMethodFlags, loadAuthMethod } from './input.ts';
import { renderAuthMethod } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'Change an auth method',
  usage: `
Usage: {program} acl auth-method update [options]

  Changes the given fields of an auth method and keeps the others. -config
  replaces the whole configuration. The name and the type cannot change.

      $ {program} acl auth-method update -name ci -max-token-ttl 1h
`,
  flags: { ...outputFlags, ...authMethodFlags, ...noMergeFlag, name: stringFlag('Select the auth method by its name.') },
  run: async (call) => {
    const { flags, client } = call;
    requireFlags(flags, 'name');
    const { value: current } = await withErrorPrefix('Error when retrieving current auth method', () =>
      client().acl.authMethods.read(flags.name),
    );
    const input = await loadAuthMethod(call, flags['no-merge'] ? { Name: current.Name, Type: current.Type } : current);
    const updated = await withErrorPrefix(`Error updating auth method "${flags.name}"`, () =>
      client().acl.authMethods.update(flags.name, input),
    );
    show(call, updated, renderAuthMethod);
  },
});
