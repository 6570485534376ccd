import '@lictor/protocol/internal/check-node';

export { DEFAULT_ACL_CONFIG, type ServerAclConfig } from './acl/config.ts';
export type { NetworkConfig } from './cluster/config.ts';
export type { MemberPool, ServerDirectory, ServerMember, ServerStatus } from './cluster/directory.ts';
export type { ServerCandidates } from './cluster/discovery.ts';
export type { RouteTo } from './cluster/network.ts';
export { createServerConfig, DEFAULT_SERVER_CONFIG, type ServerConfig, type ServerConfigOverrides } from './config.ts';
export type { Applied, Consensus, RaftStorage, SnapshotLimits } from './consensus/index.ts';
export type { DatacenterDirectory, WanServer } from './forward/datacenters.ts';
export type { TokenAuthorizer, TokenResolver } from './rpc/tokens.ts';
export { createServer, type Server, type ServerDeps } from './server.ts';
export type { SnapshotDestination, SnapshotPlan } from './snapshot-schedule/types.ts';
export * from './deprecated.ts';
