export { ProxySnapshotSource } from './source.ts';
