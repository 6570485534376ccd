export {
  type HeartbeatTransport,
  /** @deprecated Use `HeartbeatTransport`. */
  type HeartbeatTransport as GreetingTransport,
  ServerDiscovery,
} from './cluster/discovery.ts';
export {
  decodeHeartbeat,
  /** @deprecated Use `decodeHeartbeat`. */
  decodeHeartbeat as decodeGreeting,
  encodeHeartbeat,
  /** @deprecated Use `encodeHeartbeat`. */
  encodeHeartbeat as encodeGreeting,
} from './cluster/heartbeat-codec.ts';
export type {
  ServerHeartbeat,
  /** @deprecated Use `ServerHeartbeat`. */
  ServerHeartbeat as Greeting,
} from './cluster/member-table.ts';
export {
  RaftStateMachine,
  /** @deprecated Use `RaftStateMachine`. */
  RaftStateMachine as FsmMachine,
} from './consensus/state-machine.ts';
export { DEFAULT_ACL_CONFIG } from './acl/config.ts';
export type { NetworkConfig } from './cluster/config.ts';
export type { ServerCandidates } from './cluster/discovery.ts';
export type { ClusterNetwork, RouteTo, ServedCall } from './cluster/network.ts';
export { selfRecord } from './cluster/self.ts';
export { withLiveAddresses } from './cluster/transport.ts';
export { createServerConfig, DEFAULT_SERVER_CONFIG, type ServerConfig, type ServerConfigOverrides } from './config.ts';
export type { Consensus, RaftStorage } from './consensus/index.ts';
export { writePeers } from './consensus/peers-file.ts';
export { inspectDataDir, type Survivor } from './consensus/recovery/inspect.ts';
export { planRecovery, type RecoveryPlan } from './consensus/recovery/plan.ts';
export { openArchive } from './consul-archive/open.ts';
export { type PlannedChanges, planRestore, type RestorePlan } from './consul-archive/plan.ts';
export { recordNameOf } from './consul-archive/read/records.ts';
export { recordsAsJson } from './consul-archive/record-json.ts';
export type { FederatedServer, GatewayFederation, GossipMessage, SendGossip } from './federation/types.ts';
export type { DatacenterDirectory, WanServer } from './forward/datacenters.ts';
export type { RemoteCalls } from './forward/forwarder.ts';
export { decodeCommand, encodeCommand } from './fsm/codec.ts';
export { COMMAND_HANDLERS } from './fsm/commands/index.ts';
export { Fsm } from './fsm/fsm.ts';
export * from './fsm/snapshot/archive.ts';
export { encodeSnapshot } from './fsm/snapshot/index.ts';
export { encodeMsgpack as encodeStateValue } from './msgpack/codec.ts';
export { readMsgpackText, skipMsgpack } from './msgpack/walk.ts';
export { PEERING_GRPC } from './peering/grpc.ts';
export type { PeeringPort } from './peering/manager.ts';
export { countProxies } from './queries/usage.ts';
export type { MemoryGauge } from './resources/memory-watch.ts';
export type { GossipKeyrings, PoolKeyring } from './rpc/endpoints/operator-keyring.ts';
export { decodeError, decodeRequest, decodeValue, encodeError, encodeRequest, encodeValue } from './server-rpc/codec.ts';
export { createServer, type Server } from './server.ts';
export type { SnapshotDestination, SnapshotPlan } from './snapshot-schedule/types.ts';
export { StateStore } from './state/store.ts';
export { caRootsTable } from './state/tables/connect-ca.ts';
export { ALL_TABLES } from './state/tables/index.ts';
export { kvTable } from './state/tables/kv.ts';
export { servicesTable } from './state/tables/services.ts';
export { sessionsTable } from './state/tables/sessions.ts';
