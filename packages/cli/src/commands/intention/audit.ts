import { WILDCARD } from '@lictor/protocol/internal';
import type { LictorClient, QueryOptions } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag } from '../../framework/flags.ts';
import { consistencyOf, serverFlags } from '../../framework/http-flags.ts';
import { print } from '../../framework/io.ts';
import { columnize } from '../../text/columns.ts';
import { auditedDestinations, callerName, scopeName, warnOfAudit, wouldLoseMetadata } from './shared.ts';

export const command = defineApiCommand({
  usage: `
Usage: {program} intention audit [options]
Usage: {program} intention audit [options] -on|-off [SRC] DST

  In audit mode, calls that intentions deny pass and are reported. Without
  arguments, the command lists what is in audit mode. With them it turns audit
  mode on or off for one intention that denies, for all calls to DST, or with
  '*' alone for the whole mesh.

      $ {program} intention audit -on '*'
      $ {program} intention audit -on db
      $ {program} intention audit -off web db

  See docs/reference/audit-mode.md.
`,
  flags: {
    ...serverFlags,
    on: booleanFlag('Let denied calls pass, and report them.'),
    off: booleanFlag('Enforce the intentions, also on open connections.'),
  },
  run: async ({ flags, args, io, client }) => {
    const [first, second] = args;
    if (first === undefined && !flags.on && !flags.off) {
      print(io, await withErrorPrefix('Error reading the audit mode', () => list(client(), consistencyOf(flags))));
      return;
    }
    if (first === undefined || args.length > 2 || flags.on === flags.off)
      throw new CommandFailure('Give either -on or -off, and DST or SRC DST');
    await withErrorPrefix('Error changing the audit mode', () =>
      second === undefined ? switchDestination(client(), first, flags.on) : switchIntention(client(), first, second, flags.on),
    );
    print(io, `Audit mode is ${flags.on ? 'on' : 'off'} for ${second === undefined ? scopeName(first) : `${first} => ${second}`}.`);
    if (flags.off) await warnOfAudit(client(), io, second ?? first);
  },
});

async function list(client: LictorClient, options: QueryOptions): Promise<string> {
  const [destinations, intentions] = await Promise.all([auditedDestinations(client, options), client.connect.intentions(options)]);
  const rows = [
    ...destinations.map((name) => [name === WILDCARD ? 'mesh' : 'destination', '-', name]),
    ...intentions.value
      .filter(({ Audit }) => Audit)
      .map((each) => ['intention', callerName(each.SourceName, each.SourcePeer), each.DestinationName]),
  ];
  if (rows.length > 0) return columnize([['Scope', 'Source', 'Destination'], ...rows]);
  return 'Nothing that the token may read is in audit mode.';
}

async function switchDestination({ connect }: LictorClient, destination: string, isOn: boolean): Promise<void> {
  const isWritten = await connect.setAudit(destination, isOn).catch((cause: unknown) => {
    if (!wouldLoseMetadata(cause)) throw cause;
    const remedy = 'audit a single intention or the mesh instead, or write its service-intentions entry without LegacyMeta first';
    throw new Error(`the intentions of ${destination} would lose their metadata: ${remedy}`, { cause });
  });
  if (!isWritten) throw new Error('the config entry was changed at the same time; try again');
}

async function switchIntention({ connect }: LictorClient, source: string, destination: string, Audit: boolean): Promise<void> {
  const { value: existing } = await connect.intentionExact(source, destination);
  if (existing?.Action !== 'deny') throw new Error(`there is no intention that denies ${source} => ${destination}`);
  await (existing.ID ? connect.updateIntention(existing.ID, { ...existing, Audit }) : connect.upsertIntention({ ...existing, Audit }));
}
