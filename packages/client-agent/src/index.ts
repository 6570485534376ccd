import '@lictor/protocol/internal/check-node';

export { type Agent, type AgentDeps, type AgentPorts, createAgent } from './agent.ts';
export * from './auto-encrypt/index.ts';
export * from './config/index.ts';
export type * from './contracts/index.ts';
export { createDnsHandler, DnsServer } from './dns/index.ts';
export type { GrpcCall } from './grpc/call.ts';
export { createSniService } from './grpc/sni-service.ts';
export type { SniService } from './grpc/tls-port.ts';
export { startGrpcApi } from './grpc-api/index.ts';
export type { AgentStats, ApiDeps, BuildInfo } from './http/deps.ts';
export { type HttpApi, startHttpApi } from './http/server.ts';
export { CheckTls } from './checks/index.ts';
export { fireInPool } from './events/index.ts';
export { writeFileAtomic } from './local/atomic-file.ts';
export { openAgentTokens } from './local/index.ts';
export { type AgentTls, AgentTlsStore, loadAgentTls } from './tls/index.ts';
export {
  type AgentMetrics,
  createLogHub,
  createStreamWriter,
  formatInterval,
  LogHub,
  MetricsRegistry,
  type MetricsSink,
  openStatsdSink,
  startMetrics,
} from './telemetry/index.ts';
export { type KnownServer, ServerList, ServerRouter, type ServerSource } from './servers/index.ts';
export { findServers, memberName, memberTags, retryJoin, toApiCoordinate } from './membership/index.ts';
