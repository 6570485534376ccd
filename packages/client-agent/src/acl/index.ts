export { AgentTokenStore, type StoredTokens, type TokenFile } from './agent-tokens.ts';
export { AgentPermissions } from './permissions.ts';
