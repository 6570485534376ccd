export {
  type AppendReply,
  type AppendRequest,
  changeMembership,
  decodeMembership,
  DEFAULT_LIMITS,
  type Effects,
  EMPTY_MEMBERSHIP,
  type Entry,
  type EntryKind,
  type HardState,
  type Heartbeat,
  type HeartbeatReply,
  isVoter,
  type Membership,
  type MembershipChange,
  membersOf,
  type Message,
  type MessageType,
  type NodeId,
  type PersistBatch,
  type PersistToken,
  type ProgressState,
  Raft,
  type RaftDeps,
  RaftError,
  type RaftErrorCode,
  type RaftErrorDetails,
  type RaftOptions,
  type ReadState,
  type Recovered,
  type Role,
  type SnapshotMeta,
  type SnapshotRequest,
  type Status,
  type TimeoutNow,
  type VoteReply,
  type VoteRequest,
} from './core/index.ts';
export {
  type Applied,
  bootstrap,
  DEFAULT_NODE_LIMITS,
  type LogStore,
  type NodeDeps,
  type NodeOptions,
  type NodeStatus,
  type PeerStatus,
  RaftNode,
  type SnapshotReceiver,
  type SnapshotStore,
  type StateMachine,
  type StoredLog,
  type StoredSnapshot,
  type Transport,
  type TransportHandler,
} from './driver/index.ts';
export { levelDisk } from './storage/level-disk.ts';
export type { TornWrite } from './storage/leveldb/repair.ts';
export type { LogDisk, RecordBatch, StoredRecord } from './storage/log-disk.ts';
export { DiskLogStore } from './storage/log-store.ts';
export { MemoryLogStore } from './storage/memory-log-store.ts';
export { MemorySnapshotStore } from './storage/memory-snapshot-store.ts';
export type { SnapshotFile, SnapshotFiles } from './storage/snapshot-files.ts';
export { DEFAULT_SNAPSHOT_OPTIONS, FileSnapshotStore, type SnapshotStoreOptions } from './storage/snapshot-store.ts';
export { systemFiles } from './storage/system-files.ts';
export {
  GRPC_SERVER_OPTIONS,
  GrpcTransport,
  type GrpcTransportDeps,
  type GrpcTransportOptions,
  type RaftCall,
} from './transport/grpc-transport.ts';
export * from './deprecated.ts';
