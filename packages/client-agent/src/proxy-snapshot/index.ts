export { changeBetween } from './change.ts';
export { ProxySnapshotSource } from './source.ts';
