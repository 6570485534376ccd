import '@lictor/protocol/internal/check-node';

export type {
  AgentMember,
  HttpsIdentity,
  LogStream,
  Membership,
  MetricsView,
  TokenPermissions as TokenRights,
  TrafficMeters,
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
export type { DnsHandler } from './dns/handler.ts';
export { DnsServer, type DnsServerDeps } from './dns/server.ts';
export type { GrpcPorts } from './grpc/ports.ts';
export type { AgentStats, BuildInfo } from './http/deps.ts';
export type { HttpApi } from './http/server.ts';
export type { AgentLifecycle, ApiDeps, DnsDeps, GrpcApiDeps } from './released.ts';
export { createDnsHandler, startGrpcApi, startHttpApi } from './released.ts';
