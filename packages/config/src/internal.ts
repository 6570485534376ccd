// The other packages of Lictor import these. They are no public API and may change in any release.
export { enforcedDefaultPolicy } from './build/acl.ts';
export { hideDiscoverySecrets, isDiscoveryEntry, parseDiscoveryEntry, plainAddresses } from './discovery-entry.ts';
export { deriveHostNodeId } from './host-id.ts';
export { loadConfig, type LoadEnvironment, type LoadRequest, NOTHING_REQUESTED } from './load.ts';
export { checkNodeId, resolveNodeId } from './node-id.ts';
export { ALL_OPTIONS, OPTIONS_BY_FLAG, RELEASED_OPTIONS } from './options/table.ts';
export type { Option } from './options/types.ts';
export { findIgnoredKeys, mergeReloaded } from './reloadable.ts';
export * from './runtime-config.ts';
export type { S3SnapshotStorage } from './snapshots-config.ts';
export { expandTemplate } from './sockaddr/template.ts';
export { FETCHABLE_KEYS, type FetchedLayer } from './source/fetched.ts';
export { listSystemInterfaces } from './system-interfaces.ts';
export { systemLoadEnvironment } from './system.ts';
export { type AgentTls, loadAgentTls } from './tls/load.ts';
export { AgentTlsStore } from './tls/store.ts';
