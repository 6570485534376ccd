import '@lictor/protocol/internal/check-node';

export { type Agent, type AgentDeps, type AgentPorts, createAgent } from './agent.ts';
export * from './auto-encrypt/index.ts';
export { CheckTls } from './checks/index.ts';
export { fireInPool } from './events/index.ts';
export { openAgentTokens } from './local/index.ts';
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
export * from './deprecated.ts';
// `Agent` implements these interfaces.
export type {
  AgentCache,
  AgentLifecycle,
  AgentMember,
  AgentPool,
  AgentPools,
  CacheOptions,
  CacheRequest,
  CacheResult,
  CacheType,
  CacheUpdate,
  CacheValue,
  CheckUpdateStatus,
  EffectiveService,
  HttpsIdentity,
  LeafRequest,
  LocalChecks,
  LocalServices,
  LogStream,
  Membership,
  MetricsView,
  PoolCoordinate,
  PoolEvent,
  PoolJoin,
  PoolMember,
  ProxySnapshots,
  ProxyStreams,
  RegisterOptions,
  SnapshotOptions,
  TokenRights,
  TrafficMeters,
  UserEvent,
  UserEvents,
  WatchOptions,
} from '@lictor/api';
