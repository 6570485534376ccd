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
export type { ClusterNetwork, ServedCall } from './cluster/network.ts';
export { selfRecord } from './cluster/self.ts';
export { withLiveAddresses } from './cluster/transport.ts';
export {
  RaftStateMachine,
  /** @deprecated Use `RaftStateMachine`. */
  RaftStateMachine as FsmMachine,
} from './consensus/state-machine.ts';
export type { RemoteCalls } from './forward/forwarder.ts';
export { COMMAND_HANDLERS } from './fsm/commands/index.ts';
export { Fsm } from './fsm/fsm.ts';
export { encodeSnapshot } from './fsm/snapshot/index.ts';
export { decodeError, decodeRequest, decodeValue, encodeError, encodeRequest, encodeValue } from './server-rpc/codec.ts';
export { decodeCommand, encodeCommand } from './fsm/codec.ts';
export { encodeMsgpack as encodeStateValue } from './msgpack/codec.ts';
export { readMsgpackText, skipMsgpack } from './msgpack/walk.ts';
export { StateStore } from './state/store.ts';
export { kvTable } from './state/tables/kv.ts';
export { caRootsTable } from './state/tables/connect-ca.ts';
export { servicesTable } from './state/tables/services.ts';
export { sessionsTable } from './state/tables/sessions.ts';
export { ALL_TABLES } from './state/tables/index.ts';
export type { ServerCandidates } from './cluster/discovery.ts';
export type { RouteTo } from './cluster/network.ts';
export type { Consensus } from './consensus/index.ts';
export { writePeers } from './consensus/peers-file.ts';
export { inspectDataDir, type Survivor } from './consensus/recovery/inspect.ts';
export { planRecovery, type RecoveryPlan } from './consensus/recovery/plan.ts';
export type { FederatedServer, GatewayFederation, GossipMessage, SendGossip } from './federation/types.ts';
export type { DatacenterDirectory, WanServer } from './forward/datacenters.ts';
export {
  type CheckedSnapshot,
  checkSnapshot,
  consumeArchive,
  inspectArchive,
  isConsulState,
  verifyArchive,
} from './fsm/snapshot/archive.ts';
export { PEERING_GRPC } from './peering/grpc.ts';
export type { PeeringPort } from './peering/manager.ts';
export { countProxies } from './queries/usage.ts';
export type { GossipKeyrings, PoolKeyring } from './rpc/endpoints/operator-keyring.ts';
export { openArchive } from './consul-archive/open.ts';
export { type PlannedChanges, planRestore, type RestorePlan } from './consul-archive/plan.ts';
export { recordNameOf } from './consul-archive/read/records.ts';
export { recordsAsJson } from './consul-archive/record-json.ts';
export type { MemoryGauge } from './resources/memory-watch.ts';
