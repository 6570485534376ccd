export { type Command, EXIT } from './framework/command.ts';
export type { Io, Output, Terminal } from './framework/io.ts';
export { runCommandLine } from './process.ts';
export * from './deprecated.ts';
