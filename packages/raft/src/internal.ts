// The other packages of Lictor import these. They are not public API and may change in any release.
export * from './core/index.ts';
export * from './driver/index.ts';
export { levelDisk } from './storage/level-disk.ts';
export type { TornWrite } from './storage/leveldb/repair.ts';
export type { LogDisk, RecordBatch, StoredRecord } from './storage/log-disk.ts';
export { DiskLogStore } from './storage/log-store.ts';
export { MemoryLogStore } from './storage/memory-log-store.ts';
export { MemorySnapshotStore } from './storage/memory-snapshot-store.ts';
export type { SnapshotFile, SnapshotFiles } from './storage/snapshot-files.ts';
export { FileSnapshotStore } from './storage/snapshot-store.ts';
export { systemFiles } from './storage/system-files.ts';
export { decodeFrame, encodeFrame } from './transport/codec.ts';
export { GRPC_CHANNEL_OPTIONS, GRPC_SERVER_OPTIONS, GrpcTransport } from './transport/grpc-transport.ts';
