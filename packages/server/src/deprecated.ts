// A release has exported these names, so they go on working. New code does not use them.
export {
  /** @deprecated Take it from `@lictor/protocol`. */
  DEV_RAFT_TIMING,
  /** @deprecated Take it from `@lictor/protocol`. */
  type RaftTiming,
  /** @deprecated Take it from `@lictor/protocol`. */
  raftTiming,
} from '@lictor/protocol';
export type {
  /** @deprecated Use `Member` of `@lictor/protocol`. */
  NodeMember,
  /** @deprecated Use `ServerStatus`. */
  ServerStatus as MemberStatus,
} from './cluster/directory.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type Peer,
  /** @deprecated Only Lictor's own packages need this. */
  writePeers,
} from './consensus/peers-file.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  inspectDataDir,
  /** @deprecated Only Lictor's own packages need this. */
  type Survivor,
} from './consensus/recovery/inspect.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  planRecovery,
  /** @deprecated Only Lictor's own packages need this. */
  type RecoveryPlan,
} from './consensus/recovery/plan.ts';
export type {
  /** @deprecated Only Lictor's own packages need this. */
  FederatedServer,
  /** @deprecated Only Lictor's own packages need this. */
  GatewayFederation,
  /** @deprecated Only Lictor's own packages need this. */
  GossipMessage,
  /** @deprecated Only Lictor's own packages need this. */
  SendGossip,
} from './federation/types.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type CheckedSnapshot,
  /** @deprecated Only Lictor's own packages need this. */
  checkSnapshot,
  /** @deprecated Only Lictor's own packages need this. */
  type SnapshotMeta,
} from './fsm/snapshot/archive.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  PEERING_GRPC,
} from './peering/grpc.ts';
export type {
  /** @deprecated Only Lictor's own packages need this. */
  PeeringPort,
} from './peering/manager.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  countProxies,
} from './queries/usage.ts';
export type {
  /** @deprecated Only Lictor's own packages need this. */
  GossipKeyrings,
  /** @deprecated Only Lictor's own packages need this. */
  KeyringAnswers,
  /** @deprecated Only Lictor's own packages need this. */
  PoolKeyring,
} from './rpc/endpoints/operator-keyring.ts';
export type {
  /** @deprecated Use `MemberPool`. */
  NodeDirectory,
  /** @deprecated Use `ServerDeps`. */
  ServerDeps as ServerPorts,
} from './released.ts';
