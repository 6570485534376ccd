// The other packages of Lictor import these. They are no public API and may change in any release.
export { enforcedDefaultPolicy } from './build/acl.ts';
export { hideDiscoverySecrets, isDiscoveryEntry, parseDiscoveryEntry, plainAddresses } from './discovery-entry.ts';
export { deriveHostNodeId } from './host-id.ts';
export { checkNodeId } from './node-id.ts';
export { ALL_OPTIONS, OPTIONS_BY_FLAG, RELEASED_OPTIONS } from './options/table.ts';
export type { Option } from './options/types.ts';
export { findIgnoredKeys, mergeReloaded } from './reloadable.ts';
export type { FirstReleaseSettings } from './runtime-config.ts';
export { FETCHABLE_KEYS } from './source/fetched.ts';
export { expandTemplate } from './sockaddr/template.ts';
export { listSystemInterfaces } from './system-interfaces.ts';
