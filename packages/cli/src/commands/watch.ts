import { systemClock } from '@lictor/base/system';
import type { Answer } from '@lictor/sdk';
import { parseBool, stringifyJson } from '@lictor/sdk/internal';
import { startChild } from '../framework/child-process.ts';
import { CommandFailure, defineApiCommand, describeError, EXIT, withErrorPrefix } from '../framework/command.ts';
import { booleanFlag, listFlag, stringFlag } from '../framework/flags.ts';
import { consistencyOf, serverFlags } from '../framework/http-flags.ts';
import { type Io, print, printError } from '../framework/io.ts';
import { createWatchQuery, watchChanges } from './watch-plan.ts';

/** The types that only an agent's configuration can watch, as in Consul. */
const AGENT_TYPES = ['connect_roots', 'connect_leaf', 'agent_service'];

export const command = defineApiCommand({
  usage: `
Usage: {program} watch [options] -type=TYPE [PROGRAM...]

  Prints the current result of a query as JSON. With PROGRAM, the command runs
  it on every change, with the JSON on standard input and the index in
  CONSUL_INDEX.

      $ {program} watch -type=key -key=foo
      $ {program} watch -type=service -service=web ./reload-balancer.sh
`,
  handlesSignals: true,
  flags: {
    ...serverFlags,
    type: stringFlag('Set what to watch: key, keyprefix, services, nodes, service, checks or event.', '', 'type'),
    key: stringFlag('Use with -type=key: watch this key.'),
    prefix: stringFlag('Use with -type=keyprefix: watch the keys with this prefix.'),
    service: stringFlag('Use with -type=service or -type=checks: watch this service.'),
    tag: listFlag('Use with -type=service: include only instances with this tag. May be given more than once.'),
    passingonly: stringFlag('Use with -type=service: include only healthy instances if true.', '', 'true|false'),
    shell: booleanFlag('Run the program in a shell ($SHELL or /bin/sh). Default: true.', true),
    state: stringFlag('Use with -type=checks: include only checks in this state.'),
    name: stringFlag('Use with -type=event: watch only events with this name.'),
    filter: stringFlag('Include only results that match this filter expression.', '', 'expression'),
  },
  run: async ({ flags, args, io, help, client }) => {
    if (flags.type === '') throw new CommandFailure(`Watch type must be specified\n\n${help}`);
    const passingOnly = flags.passingonly === '' ? false : parseBool(flags.passingonly);
    if (passingOnly === undefined) {
      const quoted = JSON.stringify(flags.passingonly);
      throw new CommandFailure(`Failed to parse passingonly flag: strconv.ParseBool: parsing ${quoted}: invalid syntax`);
    }
    const { type, key, prefix, service, tag: tags, state, name, filter } = flags;
    if (AGENT_TYPES.includes(type)) throw new CommandFailure(`Type ${type} is not supported in the CLI tool`);
    const query = createWatchQuery({ type, key, prefix, service, serviceId: '', tags, passingOnly, state, name, filter }, client);
    // This request needs no token, and fails at once without an agent.
    await withErrorPrefix('Error querying Consul agent', () => client().status.leader());
    const handle = args.length === 0 ? printOnce(io) : runHandler(args, flags.shell, io);
    const onError = (error: unknown, retryMs: number): void =>
      printError(io, `Watch errored: ${describeError(error)}, retry in ${retryMs / 1000}s`);
    const options = { type, query: consistencyOf(flags), signal: io.signal, clock: systemClock, onError };
    for await (const answer of watchChanges(query, options)) {
      const exitCode = await handle(answer);
      if (exitCode !== undefined) return exitCode;
    }
    return EXIT.ok;
  },
});

/** Handles a change. @returns an exit code that ends the watch, or undefined to continue */
type Handler = (answer: Answer<unknown>) => Promise<number | undefined>;

function printOnce(io: Io): Handler {
  return async ({ value }) => {
    print(io, stringifyJson(value, '    '));
    return EXIT.ok;
  };
}

function runHandler(words: readonly string[], shell: boolean, io: Io): Handler {
  return async ({ value, meta }) => {
    try {
      const env = { CONSUL_INDEX: meta.indexText || '0' };
      const child = await startChild(words, io, { shell, env, input: `${stringifyJson(value)}\n` });
      const failure = await child.ended;
      if (failure === undefined) return undefined;
      printError(io, `Error executing handler: ${failure}`);
    } catch (error) {
      printError(io, `Error starting handler: ${describeError(error)}`);
    }
    return EXIT.failure;
  };
}
