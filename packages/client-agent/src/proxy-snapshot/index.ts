export { changeBetween } from './change.ts';
export { ProxySnapshotSource, representedBy } from './source.ts';
