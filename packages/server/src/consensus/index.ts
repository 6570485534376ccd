export type { SnapshotLimits } from './config.ts';
export { RaftConsensus } from './raft-consensus.ts';
export { diskStorage, memoryStorage, type RaftStorage } from './storage.ts';
export type { Applied, Consensus } from './types.ts';
