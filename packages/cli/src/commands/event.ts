import { CommandFailure, defineApiCommand, withErrorPrefix } from '../framework/command.ts';
import { stringFlag } from '../framework/flags.ts';
import { print } from '../framework/io.ts';
import { eventFilterFlags, parseEventFilters } from './event-filters.ts';

export const command = defineApiCommand({
  usage: `
Usage: {program} event [options] -name=NAME [PAYLOAD]

  Sends a user event to all agents of the datacenter, or only to those that
  match the regular expressions.

      $ {program} event -name=deploy -service=web 2026-11-21
`,
  flags: {
    name: stringFlag('Set the name of the event.'),
    ...eventFilterFlags,
  },
  run: async ({ flags, args, io, help, client }) => {
    if (flags.name === '') throw new CommandFailure(`Event name must be specified\n\n${help}`);
    const filters = await parseEventFilters(flags);
    if (args.length > 1) throw new CommandFailure(`Too many command line arguments.\n\n${help}`);
    const [payload] = args;
    const { agent, event } = client();
    await withErrorPrefix('Error querying Consul agent', () => agent.self());
    const options = { ...filters, ...(payload === undefined ? {} : { payload }) };
    const id = await withErrorPrefix('Error firing event', () => event.fire(flags.name, options));
    print(io, `Event ID: ${id}`);
  },
});
