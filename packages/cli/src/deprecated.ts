// A release has exported these names, so they go on working. New code does not use them.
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
  defineApiCommand,
  /** @deprecated Only Lictor's own packages need this. */
  defineCommand,
  /** @deprecated Only Lictor's own packages need this. */
  defineGroup,
  /** @deprecated This is the former name of `withErrorPrefix`. */
  withErrorPrefix as failing,
  /** @deprecated Only Lictor's own packages need this. */
  withErrorPrefix,
} from './framework/command.ts';
