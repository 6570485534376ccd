export type {
  AppendReply,
  AppendRequest,
  Heartbeat,
  HeartbeatReply,
  Message,
  MessageType,
  SnapshotRequest,
  TimeoutNow,
  VoteReply,
  VoteRequest,
} from './core/message.ts';
export { changeMembership, decodeMembership, EMPTY_MEMBERSHIP, isVoter, type MembershipChange, membersOf } from './core/membership.ts';
export { DEFAULT_LIMITS, type RaftDeps, type RaftOptions, type Recovered } from './core/options.ts';
export type { Effects, PersistBatch, PersistToken, ReadState, Role, Status } from './core/effects.ts';
export type { Entry, EntryKind, HardState, Membership, NodeId, SnapshotMeta } from './core/entry.ts';
export type { ProgressState } from './core/progress.ts';
export { Raft } from './core/raft.ts';
export { RaftError, type RaftErrorCode, type RaftErrorDetails } from './core/errors.ts';
export type { Applied } from './driver/waiters.ts';
export { bootstrap, RaftNode } from './driver/node.ts';
export { DEFAULT_NODE_LIMITS, type NodeDeps, type NodeOptions, type NodeStatus, type PeerStatus } from './driver/options.ts';
export type {
  LogStore,
  SnapshotReceiver,
  SnapshotStore,
  StateMachine,
  StoredLog,
  StoredSnapshot,
  Transport,
  TransportHandler,
} from './driver/ports.ts';
export { levelDisk } from './storage/level-disk.ts';
export type { TornWrite } from './storage/leveldb/repair.ts';
export type { LogDisk, RecordBatch, SnapshotFile, SnapshotFiles, StoredRecord } from './storage/ports.ts';
export { DiskLogStore } from './storage/log-store.ts';
export { MemoryLogStore } from './storage/memory-log-store.ts';
export { MemorySnapshotStore } from './storage/memory-snapshot-store.ts';
export { DEFAULT_SNAPSHOT_OPTIONS, FileSnapshotStore, type SnapshotStoreOptions } from './storage/snapshot-store.ts';
export { systemFiles } from './storage/system-files.ts';
export { GRPC_SERVER_OPTIONS, GrpcTransport, type GrpcTransportOptions, type RaftCall } from './transport/grpc-transport.ts';
export type { GrpcTransportDeps } from './transport/peer.ts';
export * from './deprecated.ts';
