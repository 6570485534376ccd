export { EXIT } from './framework/exit-codes.ts';
export type { Io, Output } from './framework/io.ts';
export { runCommandLine } from './process.ts';
export * from './deprecated.ts';
