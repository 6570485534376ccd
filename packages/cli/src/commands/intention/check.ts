import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { print, printError } from '../../framework/io.ts';

export const command = defineApiCommand({
  synopsis: 'Tell whether one service may connect to another',
  usage: `
Usage: {program} intention check [options] SRC DST

  Prints whether SRC may connect to DST. The exit code is 0 for Allowed, 1 for
  Denied, and 2 if the decision is unknown.

      $ {program} intention check web db
`,
  flags: { ...serverFlags, ...tenancyFlags },
  usageExitCode: EXIT.other,
  run: async ({ args, io, client }) => {
    const [source, destination] = args;
    if (source === undefined || destination === undefined || args.length !== 2) {
      throw new CommandFailure('Error: command requires exactly two arguments: src and dst', EXIT.other);
    }
    const { Allowed: allowed, Audited } = await withErrorPrefix(
      'Error checking the connection',
      () => client().connect.intentionCheck(source, destination),
      EXIT.other,
    );
    print(io, allowed ? 'Allowed' : 'Denied');
    if (Audited) printError(io, 'WARNING: The intentions deny this connection, and only audit mode lets it pass.');
    return allowed ? EXIT.ok : EXIT.failure;
  },
});
