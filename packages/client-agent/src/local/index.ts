export { createFileStore, type LocalStore, memoryStore } from './persistence.ts';
export { type CheckRecord, LocalState, type ServiceRecord } from './state.ts';
export { openAgentTokens } from './token-file.ts';
