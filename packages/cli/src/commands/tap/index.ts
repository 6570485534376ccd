import type { TapFilter } from '@lictor/protocol/internal';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { integerFlag, stringFlag } from '../../framework/flag-types.ts';
import { serverFlags } from '../../framework/http-flags.ts';
import { print, printError, waitForReader } from '../../framework/io.ts';
import { escapeUnprintable, printable } from '../../text/printable.ts';
import { formatFlags } from '../acl/shared/output.ts';
import { followTap } from './follow.ts';
import { formatRecord } from './lines.ts';

export const command = defineApiCommand({
  synopsis: 'Print the requests to a service as they happen',
  usage: `
Usage: {program} tap [options] [SOURCE] DESTINATION

  Prints a line for each request that DESTINATION receives from SOURCE, or
  from any service. For a TCP service it prints the connections. Bodies,
  headers and queries are never shown. The token needs service:write on
  DESTINATION.

      $ {program} tap web api
      $ {program} tap -status=5xx -path=/orders -count=10 api
`,
  handlesSignals: true,
  flags: {
    ...formatFlags,
    count: integerFlag('Stop after this many lines. Default: no limit.'),
    datacenter: serverFlags.datacenter,
    method: stringFlag('Show only requests with this method.'),
    outcome: stringFlag('Show only calls that were allowed, denied, audited or failed. With trouble, show the last three.'),
    path: stringFlag('Show only requests whose path begins with this.', '', 'prefix'),
    status: stringFlag('Show only requests with this status, such as 404 or 5xx.'),
  },
  run: async ({ flags, args, io, client }) => {
    const [destination, source] = args.toReversed();
    if (destination === undefined || args.length > 2)
      throw new CommandFailure(`Expected a destination, or a source and a destination (got ${args.length} arguments)`);
    if (flags.count < 0) throw new CommandFailure('-count cannot be negative');
    const { method, path, status } = flags;
    // The agent validates the filter.
    const filter = { source, method, path, status, outcome: flags.outcome as TapFilter['outcome'] };
    const notify = (message: string): void => printError(io, printable(message));
    await withErrorPrefix(`Error tapping ${destination}`, async () => {
      let printed = 0;
      for await (const record of followTap(client(), { destination, filter, notify }, io.signal)) {
        print(io, flags.format === 'json' ? escapeUnprintable(JSON.stringify(record)) : formatRecord(record));
        if (++printed === flags.count) return;
        await waitForReader(io);
      }
    });
    return EXIT.ok;
  },
});
