export type { NodeInfo } from './compare.ts';
export { Syncer, type SyncerDeps } from './syncer.ts';
