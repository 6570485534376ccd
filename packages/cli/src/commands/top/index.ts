import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { booleanFlag, durationFlag, stringFlag } from '../../framework/flag-types.ts';
import { serverFlags } from '../../framework/http-flags.ts';
import { print } from '../../framework/io.ts';
import { renderPlain } from './frame.ts';
import { showLive } from './live.ts';
import { hidesNodes, observe } from './observation.ts';

export const command = defineApiCommand({
  synopsis: 'Show the calls between services as they happen',
  usage: `
Usage: {program} top [options]

  Shows which services call each other, with their rate, errors and latency.
  Denied calls are red and name their rule. The last line lists the keys.

      $ {program} top -service=web -window=15m

  Without a terminal it prints the table once.
`,
  handlesSignals: true,
  flags: {
    datacenter: serverFlags.datacenter,
    once: booleanFlag('Print the table once, without colors.'),
    service: stringFlag('Show only the calls from and to this service.', '', 'name'),
    window: durationFlag('Count the calls of this period. Default: 1m.', 60_000),
  },
  run: async ({ flags, args, io, client }) => {
    if (args.length > 0) throw new CommandFailure(`Too many arguments (expected 0, got ${args.length})`);
    const scope = { service: flags.service, windowMs: flags.window, hidesNodes: await hidesNodes(client(), io.signal) };
    const next = (signal: AbortSignal) => observe(client(), scope, signal);
    const first = await withErrorPrefix('Error reading the traffic', () => next(io.signal));
    const terminal = flags.once || io.env.TERM === 'dumb' ? undefined : io.terminal;
    if (terminal === undefined) print(io, renderPlain(first));
    else await showLive({ clock: client().clock, first, next }, terminal, io);
    return EXIT.ok;
  },
});
