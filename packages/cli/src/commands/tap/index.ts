import { escapeUnprintable, printable } from '@lictor/base';
import { describeRule } from '@lictor/mesh/internal';
import type { TapFilter, TapRecord } from '@lictor/protocol/internal';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { integerFlag, stringFlag } from '../../framework/flags.ts';
import { serverFlags } from '../../framework/http-flags.ts';
import { print, printError, waitForReader } from '../../framework/io.ts';
import { formatFlags } from '../acl/shared/output.ts';
import { callerName } from '../intention/shared.ts';
import { followTap } from './follow.ts';

export const command = defineApiCommand({
  usage: `
Usage: {program} tap [options] [SOURCE] DESTINATION

  Prints a line for each request that DESTINATION receives from SOURCE, or
  from any service. For a TCP service it prints the connections. Bodies,
  headers and queries are never shown. The token needs service:write on
  DESTINATION.

      $ {program} tap web api
      $ {program} tap -status=5xx -path=/orders -count=10 api

  Notes about the tap itself go to standard error. See docs/reference/tap.md.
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
  },
});

/** Formats a record. The columns of fixed width come first, because later lines cannot be aligned with those that are printed. */
export function formatRecord(record: TapRecord): string {
  const { Time, Kind, Source, SourcePeer, Node, Instance, Method, Path, Status, GrpcStatus, DurationMs, Outcome, Failed, Rule } = record;
  const isRequest = Kind === 'request';
  const cells = [
    Time,
    (Failed ? 'failed' : Outcome).padEnd('allowed'.length),
    isRequest ? String(Status || '---') : 'tcp',
    (Kind === 'open' ? '' : formatMs(DurationMs)).padStart('999.9ms'.length),
    `${callerName(Source, SourcePeer)} -> ${[Instance, Node].filter(Boolean).join('@') || '?'}`,
    isRequest ? `${Method || '?'} ${Path}` : Kind,
  ];
  if (GrpcStatus !== '') cells.push(`grpc-status=${GrpcStatus}`);
  cells.push(`by ${describeRule({ Rule }, '=>')}`);
  return printable(cells.join('  '));
}

function formatMs(ms: number): string {
  if (ms < 999.95) return `${ms.toFixed(1)}ms`;
  return `${(ms / 1000).toFixed(ms < 100_000 ? 1 : 0)}s`;
}
