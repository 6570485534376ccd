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
export type { ProxyStatus } from './observe/status.ts';
export { createTextLogger, type TextLoggerOptions } from './observe/text-logger.ts';
export type { ConfigSource, ProxyDeps, ProxyOptions } from './options.ts';
export { createProxy, type Proxy } from './proxy.ts';
export * from './deprecated.ts';
