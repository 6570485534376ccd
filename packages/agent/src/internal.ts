// The other packages of Lictor import these. They are no public API and may change in any release.
export { isGossipEncrypted } from './gossip/keyrings.ts';
export { agentEnvironment } from './load-config.ts';
export { createServiceNotifier } from './service-manager/notifier.ts';
export { createNotifySocket } from './service-manager/socket.ts';
export { runListenerThread } from '@lictor/api/internal';
export { usedFolderOf } from './takeover.ts';
