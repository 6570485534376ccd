export { compileChain } from './compile.ts';
export { ChainError, type ConfigEntryLookup, protocolOf } from './entries.ts';
export type { ChainInput } from './resolvers.ts';
