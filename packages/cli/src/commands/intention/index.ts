import { type Intention, WILDCARD } from '@lictor/protocol/internal';
import type { LictorClient } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, EXIT, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag } from '../../framework/flags.ts';
import { warnOfHidden } from '../../framework/hidden.ts';
import { clientConfig, consistencyOf, serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { print, printError } from '../../framework/io.ts';
import { columnize } from '../../text/columns.ts';
import { formatRfc850 } from '../../text/dates.ts';
import { actionOf, destinationOf, formatIntention, sourceOf, warnOfAudit, wouldLoseMetadata } from './shared.ts';

export const checkCommand = defineApiCommand({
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

export const getCommand = defineApiCommand({
  usage: `
Usage: {program} intention get [options] SRC DST
Usage: {program} intention get [options] ID

  Shows the intention between two services, or the one with the given ID.

      $ {program} intention get web db
`,
  flags: { ...serverFlags, ...tenancyFlags },
  run: async ({ args, io, client }) => {
    const intention = await findIntention(client(), args);
    print(io, columnize(rows(intention)));
    const permissions = intention.Permissions ?? [];
    if (permissions.length > 0) print(io, `Permissions:\n${JSON.stringify(permissions, undefined, 2)}`);
    await warnOfAudit(client(), io, intention.DestinationName);
  },
});

export const listCommand = defineApiCommand({
  usage: `
Usage: {program} intention list [options]

  Lists all intentions. The exit code is 2 if there are none.
`,
  flags: { ...serverFlags, ...tenancyFlags },
  takesNoArguments: true,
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
      sourceOf(intention),
      actionOf(intention),
      intention.DestinationName,
      String(intention.Precedence),
    ]);
    print(io, columnize([['ID', 'Source', 'Action', 'Destination', 'Precedence'], ...rows]));
    return EXIT.ok;
  },
});

export const matchCommand = defineApiCommand({
  usage: `
Usage: {program} intention match [options] SRC|DST

  Lists the intentions of a service in order of precedence. The argument is the
  destination, unless -source is given.

      $ {program} intention match db
      $ {program} intention match -source web
`,
  flags: {
    ...serverFlags,
    ...tenancyFlags,
    source: booleanFlag('List intentions with this service as source.'),
    destination: booleanFlag('List intentions with this service as destination. This is the default.'),
  },
  usageExitCode: EXIT.other,
  run: async ({ flags, args, io, client }) => {
    const [name] = args;
    if (name === undefined || args.length !== 1) throw new CommandFailure('Error: command requires exactly one argument: src or dst');
    if (flags.source && flags.destination) throw new CommandFailure('Error: only one of -source or -destination may be specified');
    const by = flags.source ? 'source' : 'destination';
    const { value: intentions } = await withErrorPrefix('Error matching the connection', () => client().connect.matchIntentions(by, name));
    for (const intention of intentions) print(io, formatIntention(intention));
  },
});

export const deleteCommand = defineApiCommand({
  usage: `
Usage: {program} intention delete [options] SRC DST
Usage: {program} intention delete [options] ID

  Deletes the intention between two services, or the one with the given ID.

      $ {program} intention delete web db
`,
  flags: { ...serverFlags, ...tenancyFlags },
  run: async ({ args, io, client }) => {
    const [first, second] = args;
    const { connect } = client();
    if (first === undefined || args.length > 2) throw new CommandFailure('command requires exactly 1 or 2 arguments');
    await withErrorPrefix('Error deleting the intention', () =>
      second === undefined ? connect.deleteIntention(first) : deleteByNames(client(), first, second),
    );
    print(io, 'Intention deleted.');
  },
});

async function deleteByNames({ connect }: LictorClient, source: string, destination: string): Promise<void> {
  try {
    await connect.deleteIntentionExact(source, destination);
  } catch (error) {
    const id = wouldLoseMetadata(error) && (await connect.intentionExact(source, destination)).value?.ID;
    if (!id) throw error;
    await connect.deleteIntention(id);
  }
}

async function findIntention({ connect }: LictorClient, args: readonly string[]): Promise<Intention> {
  const [first, second] = args;
  if (first === undefined || args.length > 2) throw new CommandFailure('command requires exactly 1 or 2 arguments');
  if (second === undefined) {
    const intention = await withErrorPrefix('Error reading the intention', () => connect.intentionById(first));
    if (intention === undefined) throw new CommandFailure(`Intention not found with ID ${JSON.stringify(first)}`);
    return intention;
  }
  const { value } = await withErrorPrefix('Error reading the intention', () => connect.intentionExact(first, second));
  if (value === undefined) {
    throw new CommandFailure(`Intention not found with source ${JSON.stringify(first)} and destination ${JSON.stringify(second)}`);
  }
  return value;
}

function rows(intention: Intention): string[][] {
  const meta = intention.Meta ?? {};
  return [
    ['Source:', sourceOf(intention)],
    ['Destination:', destinationOf(intention)],
    ...(intention.Action ? [['Action:', actionOf(intention)]] : []),
    ...(intention.ID ? [['ID:', intention.ID]] : []),
    ...(intention.Description ? [['Description:', intention.Description]] : []),
    ...Object.keys(meta)
      .sort()
      .map((key) => [`Meta[${key}]:`, meta[key] ?? '']),
    ['Created At:', formatRfc850(intention.CreatedAt)],
  ];
}
