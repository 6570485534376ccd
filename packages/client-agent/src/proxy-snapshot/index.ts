export { ProxySnapshotSource, representedBy } from './source.ts';
export { catalogProxyOf } from './catalog.ts';
export { blankReport, reportTime } from './report.ts';
export { StreamRights } from './stream-rights.ts';
