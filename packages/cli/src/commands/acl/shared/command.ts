import { InputError } from '@lictor/protocol/internal';
import type { LictorClient, QueryOptions } from '@lictor/sdk';
import {
  type ApiInvocation,
  type CommandDefinition,
  CommandFailure,
  defineApiCommand,
  type Invocation,
  type Subcommand,
} from '../../../framework/command.ts';
import { loadTextArgument } from '../../../framework/data-source.ts';
import { booleanFlag, type Flags } from '../../../framework/flags.ts';
import { consistencyOf, serverFlags, tenancyFlags } from '../../../framework/http-flags.ts';
import type { Io } from '../../../framework/io.ts';

/** The context with which the helpers of an ACL command call the agent. */
export interface AclCall {
  readonly io: Io;
  readonly args: readonly string[];
  readonly client: () => LictorClient;
  /** The options for reads. */
  readonly query: QueryOptions;
}

interface AclCommandDefinition<F extends Flags> extends Pick<CommandDefinition<F>, 'usage' | 'flags'> {
  /** The number of arguments that the command accepts after its flags. Default: 0. */
  readonly maxArguments?: number;
  readonly run: (call: Invocation<F> & AclCall) => Promise<void>;
}

const sharedFlags = { ...serverFlags, ...tenancyFlags };

/** Defines a subcommand of `acl`. It succeeds unless it throws. */
export function defineAclCommand<const F extends Flags>({ maxArguments = 0, ...definition }: AclCommandDefinition<F>): Subcommand {
  return defineApiCommand({
    ...definition,
    flags: { ...sharedFlags, ...definition.flags },
    run: async (invocation) => {
      const { args, flags } = invocation;
      // A stray argument ends the parsing of flags, so a token could silently lose its -expires-ttl. The error does not quote the argument,
      // because it may be a secret.
      if (args.length > maxArguments) throw new CommandFailure(`Too many arguments: expected ${maxArguments} got ${args.length}`);
      await definition.run({ ...(invocation as ApiInvocation<F>), query: consistencyOf(flags) });
    },
  });
}

/** @throws CommandFailure that names the first empty flag */
export function requireFlags<Name extends string>(flags: Readonly<Record<NoInfer<Name>, string>>, ...names: readonly Name[]): void {
  const missing = names.find((name) => flags[name] === '');
  if (missing !== undefined) throw new CommandFailure(`Missing required '-${missing}' flag`);
}

export const noMergeFlag = { 'no-merge': booleanFlag('Clear all fields that no flag sets, instead of keeping them.') };

/** Whether an update sets the field of a flag: when the flag is given, and with -no-merge always. */
export function setsField({ flags, given }: Invocation<typeof noMergeFlag>, name: string): boolean {
  return flags['no-merge'] || given.has(name);
}

/** Reads a secret from an argument, `@file` or `-`. An empty file is refused, because it is usually the output of a command that failed. */
export async function loadSecret(argument: string, io: Io): Promise<string> {
  const { text, name } = await loadTextArgument(argument, io);
  if (argument !== '' && text.trim() === '') throw new InputError('is empty: expected the secret of a token', { file: name });
  return text.trim();
}
