import '@lictor/protocol/internal/check-node';

export { DEFAULT_ACL_CONFIG, type ServerAclConfig } from './acl/config.ts';
export type {
  MemberPool,
  NodeDirectory,
  NodeMember,
  ServerDirectory,
  ServerMember,
  ServerStatus,
  /** @deprecated Use `ServerStatus`. */
  ServerStatus as MemberStatus,
} from './cluster/directory.ts';
export type { ServerCandidates } from './cluster/discovery.ts';
export type { FederatedServer, GatewayFederation, GossipMessage, SendGossip } from './federation/types.ts';
export type { DatacenterDirectory, WanServer } from './forward/datacenters.ts';
export { createServerConfig, DEFAULT_SERVER_CONFIG, type ServerConfig, type ServerConfigOverrides } from './config.ts';
export type { NetworkConfig } from './cluster/config.ts';
export type { Applied, Consensus, RaftStorage, SnapshotLimits } from './consensus/index.ts';
export { type Peer, writePeers } from './consensus/peers-file.ts';
export { inspectDataDir, type Survivor } from './consensus/recovery/inspect.ts';
export { planRecovery, type RecoveryPlan } from './consensus/recovery/plan.ts';
export { countProxies } from './queries/usage.ts';
export type { GossipKeyrings, KeyringAnswers, PoolKeyring } from './rpc/endpoints/operator-keyring.ts';
export type { TokenAuthorizer, TokenResolver } from './rpc/tokens.ts';
export type { RouteTo } from './cluster/network.ts';
export { type CheckedSnapshot, checkSnapshot, type SnapshotMeta } from './fsm/snapshot/archive.ts';
export {
  createServer,
  type Server,
  type ServerDeps,
  /** @deprecated Use `ServerDeps`. */
  type ServerDeps as ServerPorts,
} from './server.ts';
export {
  /** @deprecated Take it from `@lictor/protocol`. */
  DEV_RAFT_TIMING,
  /** @deprecated Take it from `@lictor/protocol`. */
  type RaftTiming,
  /** @deprecated Take it from `@lictor/protocol`. */
  raftTiming,
} from '@lictor/protocol';
export { PEERING_GRPC } from './peering/grpc.ts';
export type { PeeringPort } from './peering/manager.ts';
