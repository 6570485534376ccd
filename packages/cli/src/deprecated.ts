// A release has exported these names, so they go on working. New code does not use them.
import * as framework from './framework/command.ts';
import type { Flags } from './framework/flags.ts';
import type { clientFlags } from './framework/http-flags.ts';

export {
  /** @deprecated Import it from `@lictor/agent`. */
  type EmbeddedAgent,
  /** @deprecated Import it from `@lictor/agent`. */
  type EmbeddedAgentOptions,
  /** @deprecated Import it from `@lictor/agent`. */
  type ServerTiming,
  /** @deprecated Import it from `@lictor/agent`. */
  startEmbeddedAgent,
  /** @deprecated Use `SystemAdapters` of `@lictor/agent`. */
  type SystemAdapters as Machine,
} from '@lictor/agent';
export {
  /** @deprecated Use `runCommandLine` to run a command. */
  commandTable,
} from './commands/table.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  CommandFailure,
  /** @deprecated Only Lictor's own packages need this. */
  defineGroup,
  /** @deprecated This is the former name of `withErrorPrefix`. */
  withErrorPrefix as failing,
  /** @deprecated Only Lictor's own packages need this. */
  withErrorPrefix,
} from './framework/command.ts';

interface CommandDefinition<F extends Flags> extends framework.CommandDefinition<F> {
  readonly synopsis: string;
  readonly run: (invocation: framework.Invocation<F>) => Promise<number>;
}

/** @deprecated Only Lictor's own packages need this. */
export function defineCommand<const F extends Flags>(definition: CommandDefinition<F>): framework.Command {
  return { synopsis: definition.synopsis, ...framework.defineCommand(definition) };
}

/** @deprecated Only Lictor's own packages need this. */
export function defineApiCommand<const F extends Flags>(
  definition: Omit<CommandDefinition<F>, 'run'> & { run(invocation: framework.ApiInvocation<F & typeof clientFlags>): Promise<number> },
): framework.Command {
  return { synopsis: definition.synopsis, ...framework.defineApiCommand<F>(definition) };
}
