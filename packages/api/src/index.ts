import '@lictor/protocol/internal/check-node';

export type { TokenRights } from './contracts/acl.ts';
export type {
  AgentLifecycle,
  AgentMember,
  HttpsIdentity,
  LogStream,
  Membership,
  MetricsView,
  UserEvent,
  UserEvents,
} from './contracts/agent.ts';
export type {
  AgentCache,
  CacheOptions,
  CacheRequest,
  CacheResult,
  CacheType,
  CacheUpdate,
  CacheValue,
  LeafRequest,
  ProxySnapshots,
  ProxyStreams,
  SnapshotOptions,
  WatchOptions,
} from './contracts/cache.ts';
export type { CheckUpdateStatus, EffectiveService, LocalChecks, LocalServices, RegisterOptions } from './contracts/local.ts';
export type { AgentPool, AgentPools, PoolCoordinate, PoolEvent, PoolJoin, PoolMember } from './contracts/pool.ts';
export type { TrafficMeters } from './contracts/traffic.ts';
export { createDnsHandler, type DnsDeps, type DnsHandler } from './dns/handler.ts';
export { DnsServer, type DnsServerDeps } from './dns/server.ts';
export type { GrpcPorts } from './grpc/ports.ts';
export type { GrpcApiDeps } from './grpc-api/deps.ts';
export { startGrpcApi } from './grpc-api/index.ts';
export type { AgentStats, ApiDeps, BuildInfo } from './http/deps.ts';
export { type HttpApi, startHttpApi } from './http/server.ts';
