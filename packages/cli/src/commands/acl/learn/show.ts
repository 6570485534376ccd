import { CommandFailure, withErrorPrefix } from '../../../framework/command.ts';
import { booleanFlag } from '../../../framework/flag-types.ts';
import { printError } from '../../../framework/io.ts';
import { defineAclCommand } from '../shared/command.ts';
import { resolveTokenArgument } from '../shared/ids.ts';
import { formatFlags, show } from '../shared/output.ts';

export const command = defineAclCommand({
  synopsis: 'Print the least policy for a token',
  usage: `
Usage: {program} acl learn show [options] TOKEN

  Prints the least policy that allows everything that was recorded of a token.
  Read it before you grant it: it also allows what the token was rightly
  refused.

  TOKEN is an accessor ID, a unique prefix of one, "self" or "anonymous".

      $ {program} acl learn show 6a1253d2 | {program} acl policy create -name web -rules -
`,
  flags: { ...formatFlags, missing: booleanFlag('Print only the rules for what the token is refused now.') },
  maxArguments: 1,
  run: async (call) => {
    const { flags, args, io, client, query } = call;
    const id = await resolveTokenArgument(call, args[0]);
    const { value } = await withErrorPrefix('Error reading the record', () => client().acl.learn.find(id, query));
    if (value === undefined)
      throw new CommandFailure(`Nothing is recorded of token "${id}". Begin with: ${io.program} acl learn start ${id}`);
    if (value.Truncated)
      printError(io, 'Warning: the record has reached its limit, so these rules are incomplete. Replace similar names with a prefix rule.');
    show(call, value, ({ Rules, MissingRules }) => [(flags.missing ? MissingRules : Rules).trimEnd()]);
  },
});
