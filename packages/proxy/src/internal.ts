// The other packages of Lictor import these. They are no public API and may change in any release.
export { DEFAULTS } from './config/types.ts';
export { parsePort } from './config/upstream-flag.ts';
export { createSnapshotControlPlane, type SnapshotControlPlane } from './control-plane/snapshot-control-plane.ts';
export { LogFile } from './observe/log-file.ts';
export { containFault } from './runtime/faults.ts';
export { NodeProxy, type NodeProxyDeps, type NodeProxyStatus } from './node/node-proxy.ts';
export { type ListedProxy, type Registrations, registrationsAt } from './node/registrations.ts';
export { createHostedProxy, type HostedProxy } from './proxy.ts';
export { type ListeningSockets, OWN_SOCKETS } from './sockets/listening-sockets.ts';
export { SocketKeeper } from './sockets/socket-keeper.ts';
export { ProxyThreads } from './threads/proxy-threads.ts';
export { serveReplicas } from './threads/serve-replicas.ts';
