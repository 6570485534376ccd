import { WILDCARD } from '@lictor/protocol/internal';
import { defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { warnOfHidden } from '../../framework/hidden.ts';
import { clientConfig, consistencyOf, serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { print, printError } from '../../framework/io.ts';
import { columnize } from '../../text/columns.ts';
import { warnOfAudit } from './audited.ts';
import { actionOf } from './names.ts';

export const command = defineApiCommand({
  synopsis: 'List intentions',
  usage: `
Usage: {program} intention list [options]

  Lists all intentions. The exit code is 2 if there are none.
`,
  flags: { ...serverFlags, ...tenancyFlags },
  run: async ({ flags, io, client }) => {
    const { value: intentions, meta } = await withErrorPrefix('Failed to retrieve the intentions list', () =>
      client().connect.intentions(consistencyOf(flags)),
    );
    await warnOfAudit(client(), io, WILDCARD, consistencyOf(flags));
    if (intentions.length === 0) {
      printError(io, 'There are no intentions.');
      warnOfHidden(io, meta, Boolean(clientConfig(flags, io).token));
      return EXIT.other;
    }
    const rows = intentions.map((intention) => [
      intention.ID ?? '',
      intention.SourceName,
      actionOf(intention),
      intention.DestinationName,
      String(intention.Precedence),
    ]);
    print(io, columnize([['ID', 'Source', 'Action', 'Destination', 'Precedence'], ...rows]));
    return EXIT.ok;
  },
});
