// A release has exported these names, so they go on working. New code does not use them.
export {
  /** @deprecated take it from `@lictor/agent` */
  type EmbeddedAgent,
  /** @deprecated take it from `@lictor/agent` */
  type EmbeddedAgentOptions,
  /** @deprecated take it from `@lictor/agent` */
  type ServerTiming,
  /** @deprecated take it from `@lictor/agent` */
  startEmbeddedAgent,
  /** @deprecated `SystemAdapters` of `@lictor/agent` */
  type SystemAdapters as Machine,
} from '@lictor/agent';
export {
  /** @deprecated Only Lictor's own packages need this. */
  commandTable,
} from './commands/table.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type Command,
  /** @deprecated Only Lictor's own packages need this. */
  CommandFailure,
  /** @deprecated Only Lictor's own packages need this. */
  defineApiCommand,
  /** @deprecated Only Lictor's own packages need this. */
  defineCommand,
  /** @deprecated Only Lictor's own packages need this. */
  defineGroup,
  /** @deprecated Use `withErrorPrefix`. */
  failing,
  /** @deprecated Only Lictor's own packages need this. */
  withErrorPrefix,
} from './framework/command.ts';
