import '@lictor/protocol/internal/check-node';

export { DEFAULT_ACL_CONFIG, type ServerAclConfig } from './acl/config.ts';
export type { NetworkConfig } from './cluster/config.ts';
export type { MemberPool, ServerDirectory, ServerMember, ServerStatus } from './cluster/directory.ts';
export type { ServerCandidates } from './cluster/discovery.ts';
export type { RouteTo } from './cluster/network.ts';
export type { Applied, RaftStorage, SnapshotLimits } from './consensus/index.ts';
export type { DatacenterDirectory, WanServer } from './forward/datacenters.ts';
export {
  type Consensus,
  createServer,
  createServerConfig,
  DEFAULT_SERVER_CONFIG,
  type Server,
  type ServerConfig,
  type ServerConfigOverrides,
  type ServerDeps,
} from './released.ts';
export type { TokenAuthorizer, TokenResolver } from './rpc/tokens.ts';
export type { SnapshotDestination, SnapshotPlan } from './snapshot-schedule/types.ts';
export * from './deprecated.ts';
