export type { Command } from './framework/command.ts';
export { EXIT } from './framework/exit-codes.ts';
export type { Io, Output, Terminal } from './framework/io.ts';
export { runCommandLine } from './process.ts';
export * from './deprecated.ts';
