export { type AgentTls, checkAgentTls, loadAgentTls, type TlsCheckContext } from './load.ts';
export { AgentTlsStore } from './store.ts';
