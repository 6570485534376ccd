import '@lictor/protocol/internal/check-node';

export type { ProxyConfig, PublicListenerConfig, UpstreamConfig } from './config/types.ts';
export { parseUpstreamFlag } from './config/upstream-flag.ts';
export { createAgentControlPlane } from './control-plane/agent-control-plane.ts';
export type {
  AuthorizeReply,
  ControlPlane,
  IntentionSet,
  ProxyRegistration,
  Read,
  Reading,
  SelfRegistration,
} from './control-plane/control-plane.ts';
export { type AccessLog, type AccessRecord, type HttpAccess, jsonAccessLog } from './observe/access-log.ts';
export type { StandardStreams } from './observe/central-access-log.ts';
export type { PlaintextCaller } from './observe/plaintext-callers.ts';
export type { GatewayReport, ListenerReport, ProxyState, ProxyStatus, UpstreamReport } from './observe/status.ts';
export { createTextLogger, type TextLoggerOptions } from './observe/text-logger.ts';
export type { ConfigSource, ProxyDeps, ProxyOptions } from './options.ts';
export { createProxy, type Proxy } from './proxy.ts';
export type { PoolLimits } from './tunnel/idle-pool.ts';
export * from './deprecated.ts';
