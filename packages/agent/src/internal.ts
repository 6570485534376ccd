// The other packages of Lictor import these. They are no public API and may change in any release.
export { runListenerThread } from '@lictor/api/internal';
export { type EmbeddedAgent, startEmbeddedAgent } from './embedded.ts';
export { isGossipEncrypted } from './gossip/keyrings.ts';
export { agentEnvironment, loadAgentConfig } from './load-config.ts';
export { type ProcessAgent, startProcessAgent } from './process-agent.ts';
export type { ServerTiming } from './role/role.ts';
export { createServiceNotifier } from './service-manager/notifier.ts';
export { createNotifySocket } from './service-manager/socket.ts';
export type { SystemAdapters } from './system-adapters.ts';
export { usedFolderOf } from './takeover.ts';
