import { InputError } from '@lictor/protocol/internal';
import { ApiError, type LictorClient } from '@lictor/sdk';
import { goFileError } from './data-source.ts';
import { findIgnoredFlag, type Flags, type FlagValues, isFlag, type ParsedFlags, parseFlags } from './flags.ts';
import { formatHelp } from './help.ts';
import { clientFlags, type ClientFlagValues, createHttpClient } from './http-flags.ts';
import { type Io, printError } from './io.ts';

/** The exit codes of the process. */
export const EXIT = {
  ok: 0,
  /** Any failure, and a denied connection for `intention check`. */
  failure: 1,
  /** `members` and `intention list` without results, errors of `intention check`, and a failed child of `lock -child-exit-code`. */
  other: 2,
  /** `doctor` has found nothing, but could not complete a check. */
  incomplete: 3,
  unknownCommand: 127,
} as const;

/** A subcommand. `run` depends only on its arguments and its Io. */
export interface Command {
  /** The description in listings, one line. */
  readonly synopsis: string;
  /** When true, SIGINT, SIGTERM, SIGHUP and a closed output abort `io.signal` instead of ending the process. */
  readonly handlesSignals?: boolean;
  /** When true, SIGHUP does not abort `io.signal`, because the command or its child process handles it. */
  readonly handlesHangup?: boolean;
  /**
   * Keeps the command running when its output is closed: by a closed terminal only (`its terminal`), or also by the end of a pipe (`any
   * reader`). When absent, the command stops in both cases. Either value also keeps it running through a full disk and other shortages.
   */
  readonly outlives?: 'its terminal' | 'any reader';
  /** When true, output is dropped while its reader is 1 MiB behind. Default: true for a command with `outlives`. */
  readonly printsLog?: boolean;
  /** True for a command that only has subcommands: it prints its help and fails. */
  readonly isGroup?: boolean;
  /** The names of the flags, for shell completion. */
  readonly flagNames?: readonly string[];
  help(program: string): string;
  /** @returns the exit code */
  run(args: readonly string[], io: Io): Promise<number>;
}

/** A command as its file defines it. The table of commands adds the synopsis. */
export type Subcommand = Omit<Command, 'synopsis'>;

export interface Invocation<F extends Flags> {
  readonly flags: FlagValues<F>;
  readonly given: ReadonlySet<string>;
  readonly args: readonly string[];
  readonly io: Io;
  /** The command's help text, for usage errors. */
  readonly help: string;
}

export interface CommandDefinition<F extends Flags> {
  /** The help text, in which `{program}` is replaced by the program's name. The first line shows the usage. */
  readonly usage: string;
  readonly flags: F;
  readonly handlesSignals?: boolean;
  readonly handlesHangup?: boolean;
  readonly outlives?: Command['outlives'];
  readonly printsLog?: boolean;
  /** Warns about arguments, and refuses those that would make a flag ineffective. Scripts may pass others, because Consul ignores them. */
  readonly takesNoArguments?: boolean;
  /** Like `takesNoArguments` without the warning, for a command that passes its arguments to another program. */
  readonly forwardsArguments?: boolean;
  /** Refuses an argument that is one of the command's flags, unless the arguments follow `--`. */
  readonly refusesLateFlags?: boolean;
  /** The exit code for an invalid flag; 1 by default. */
  readonly usageExitCode?: number;
  /** Resolves with the exit code, or with nothing after a success. */
  readonly run: (invocation: Invocation<F>) => Promise<number | void>;
}

/** Defines a command that parses its flags before it runs. */
export function defineCommand<const F extends Flags>(definition: CommandDefinition<F>): Subcommand {
  const { usage, flags, handlesSignals = false, handlesHangup = false, outlives, printsLog, usageExitCode = EXIT.failure } = definition;
  const help = (program: string): string => formatHelp(usage, flags, program);
  return {
    handlesSignals,
    handlesHangup,
    ...(outlives !== undefined && { outlives }),
    ...(printsLog !== undefined && { printsLog }),
    flagNames: Object.keys(flags),
    help,
    run: async (argv, io) => {
      const parsed = parseFlags(flags, argv);
      if (parsed.kind !== 'parsed') {
        printUsageError(io, parsed, help(io.program));
        return usageExitCode;
      }
      try {
        const { values, given, args } = parsed;
        checkArguments(definition, argv, args, io);
        return (await definition.run({ flags: values, given, args, io, help: help(io.program) })) ?? EXIT.ok;
      } catch (error) {
        if (error instanceof InputError) {
          printError(io, error.detail);
          return EXIT.failure;
        }
        if (!(error instanceof CommandFailure)) throw error;
        printError(io, error.message);
        return error.exitCode;
      }
    },
  };
}

/** The arguments are not quoted, because one may be a secret. Those after `--` are deliberate. @throws CommandFailure */
function checkArguments<F extends Flags>(definition: CommandDefinition<F>, argv: readonly string[], args: readonly string[], io: Io): void {
  const { flags, refusesLateFlags, takesNoArguments, forwardsArguments } = definition;
  const before = argv.at(-args.length - 1) ?? '';
  if (args.length === 0 || before === '--') return;
  if (refusesLateFlags && args.some((word) => isFlag(flags, word))) throw new CommandFailure('Flags must come before the arguments.');
  if (!takesNoArguments && !forwardsArguments) return;
  const problem = findIgnoredFlag(flags, before, args);
  if (problem !== undefined) throw new CommandFailure(problem);
  if (takesNoArguments) printError(io, 'Warning: this command takes only flags, so its other arguments are ignored.');
}

/** Prints an error in the flags above the help text, as Go does, and a hint below it. */
export function printUsageError(io: Io, parsed: Exclude<ParsedFlags<Flags>, { readonly kind: 'parsed' }>, help: string): void {
  if (parsed.kind === 'error') printError(io, parsed.message);
  printError(io, help);
  if (parsed.kind === 'error' && parsed.hint !== undefined) printError(io, `\n${parsed.hint}`);
}

/** Defines a command that only has subcommands. */
export function defineGroup(synopsis: string, usage: string): Command {
  return {
    synopsis,
    isGroup: true,
    help: (program) => usage.replaceAll('{program}', program).trim(),
    run: async () => EXIT.failure,
  };
}

export interface ApiInvocation<F extends Flags> extends Invocation<F> {
  /** Creates the client on first use, so that arguments are checked first, as in Consul. */
  readonly client: () => LictorClient;
}

/** Defines a command that calls an agent. It has the client flags, and its connections are closed at the end. */
export function defineApiCommand<const F extends Flags>(
  definition: Omit<CommandDefinition<F>, 'run'> & { run(invocation: ApiInvocation<F & typeof clientFlags>): Promise<number | void> },
): Subcommand {
  const flags = { ...definition.flags, ...clientFlags };
  return defineCommand({
    ...definition,
    flags,
    run: async (invocation) => {
      let client: LictorClient | undefined;
      const connect = (): LictorClient => {
        client ??= setUpClient(invocation.flags, invocation.io);
        return client;
      };
      try {
        return await definition.run({ ...(invocation as Invocation<F & typeof clientFlags>), client: connect });
      } finally {
        await client?.close();
      }
    },
  });
}

/** Ends a command with a message on standard error. */
export class CommandFailure extends Error {
  override readonly name = 'CommandFailure';
  readonly exitCode: number;

  constructor(message: string, exitCode: number = EXIT.failure, options?: ErrorOptions) {
    super(message, options);
    this.exitCode = exitCode;
  }
}

/** @throws CommandFailure with Consul's text when there are more than `most` arguments */
export function limitArguments(args: readonly string[], most: number): void {
  if (args.length > most) throw new CommandFailure(`Too many arguments (expected ${most}, got ${args.length})`);
}

/** The error of a client that cannot be set up. It gets no further prefix. */
class SetupFailure extends CommandFailure {}

/** Runs `action` and adds the prefix `<context>: ` to its errors, except for those that name a place in the user's input. */
export async function withErrorPrefix<T>(context: string, action: () => Promise<T>, exitCode: number = EXIT.failure): Promise<T> {
  try {
    return await action();
  } catch (error) {
    if (error instanceof SetupFailure || error instanceof InputError) throw error;
    throw new CommandFailure(`${context}: ${describeError(error)}`, exitCode, { cause: error });
  }
}

function setUpClient(values: ClientFlagValues, io: Io): LictorClient {
  try {
    return createHttpClient(values, io);
  } catch (error) {
    throw new SetupFailure(`Error connecting to Consul agent: ${describeError(error)}`, EXIT.failure, { cause: error });
  }
}

/** The message of an error. Errors of the file system have Go's form: `open /backup/x: no such file or directory`. */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (error instanceof ApiError) return describeApiError(error);
  const { syscall, path } = error as NodeJS.ErrnoException;
  return syscall === undefined || path === undefined ? error.message : goFileError(syscall, path, error);
}

const TOKEN_SOURCES: ReadonlyMap<string, string> = new Map([
  ['flag', 'The token given by -token'],
  ['flag-file', 'The token in the file given by -token-file'],
  ['environment', 'The token in CONSUL_HTTP_TOKEN'],
  ['environment-file', 'The token in the file that CONSUL_HTTP_TOKEN_FILE names'],
  ['agent-default', "The agent's default token (acl.tokens.default)"],
]);

/** The agent cannot add advice to `ACL not found`, because clients compare that text. */
function describeApiError({ message, body, tokenSource }: ApiError): string {
  const token = body === 'ACL not found' ? TOKEN_SOURCES.get(tokenSource) : undefined;
  if (token === undefined) return message;
  return `${message}\n${token} is unknown: it was deleted, has expired, or is not a SecretID of this cluster.`;
}
