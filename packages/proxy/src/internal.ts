// The other packages of Lictor import these. They are no public API and may change in any release.
export { DEFAULTS, type PublicListenerConfig, type UpstreamConfig } from './config/types.ts';
export { parsePort, parseUpstreamFlag } from './config/upstream-flag.ts';
export { createAgentControlPlane } from './control-plane/agent-control-plane.ts';
export type { ControlPlane } from './control-plane/control-plane.ts';
export { createSnapshotControlPlane, type SnapshotControlPlane } from './control-plane/snapshot-control-plane.ts';
export { NodeProxy, type NodeProxyDeps, type NodeProxyStatus } from './node/node-proxy.ts';
export { type ListedProxy, type Registrations, registrationsAt } from './node/registrations.ts';
export { type AccessRecord, jsonAccessLog } from './observe/access-log.ts';
export { LogFile } from './observe/log-file.ts';
export type { ProxyStatus } from './observe/status.ts';
export { createTextLogger } from './observe/text-logger.ts';
export type { ConfigSource, ProxyDeps, ProxyOptions } from './options.ts';
export { createHostedProxy, createProxy, type HostedProxy, type Proxy } from './proxy.ts';
export { containFault } from './runtime/faults.ts';
export { type ListeningSockets, OWN_SOCKETS } from './sockets/listening-sockets.ts';
export { HandoverSockets } from './sockets/handover-sockets.ts';
export { ProxyThreads } from './threads/proxy-threads.ts';
export { serveReplicas } from './threads/replica.ts';
