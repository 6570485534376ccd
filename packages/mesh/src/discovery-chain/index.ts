export { compileChain } from './compile.ts';
export { ChainError, type ConfigEntryLookup, protocolOf } from './entries.ts';
export { compileRouteMatch } from './match-route.ts';
export type { ChainInput } from './resolvers.ts';
export { DEFAULT_CONNECT_TIMEOUT_MS, wantsGateway } from './targets.ts';
