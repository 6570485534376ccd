export { Cache, type CacheDeps, IDLE_TTL_MS, type LeafSource, type ListenOptions, type OnUpdate } from './cache.ts';
export { type Reuse, type WatchedRead, watchReads } from './watch-reads.ts';
