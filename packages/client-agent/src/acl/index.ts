export { AgentTokenStore, type StoredTokens, type TokenFile } from './agent-tokens.ts';
export { AgentRights } from './rights.ts';
