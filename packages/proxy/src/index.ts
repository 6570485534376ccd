import '@lictor/protocol/internal/check-node';

export { DEFAULTS, describeUpstream, type ProxyConfig, type PublicListenerConfig, type UpstreamConfig } from './config/types.ts';
export { parsePort, parseUpstreamFlag } from './config/upstream-flag.ts';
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
export { LogFile } from './observe/log-file.ts';
export type { ProxyStatus } from './observe/status.ts';
export { createTextLogger, type TextLoggerOptions } from './observe/text-logger.ts';
export type { ConfigSource, ProxyDeps, ProxyOptions, ProxyPorts } from './options.ts';
export { createProxy, type Proxy } from './proxy.ts';
