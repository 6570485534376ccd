// The other packages of Lictor import these. They are no public API and may change in any release.
export { enforcedDefaultPolicy } from './build/acl.ts';
export { hideDiscoverySecrets, isDiscoveryEntry, parseDiscoveryEntry, plainAddresses } from './discovery-entry.ts';
export { checkNodeId, deriveHostNodeId, resolveNodeId } from './node-id.ts';
export { loadConfig, type LoadEnvironment, type LoadRequest, NOTHING_REQUESTED } from './load.ts';
export { ALL_OPTIONS, OPTIONS_BY_FLAG } from './options/table.ts';
export type { Option } from './options/types.ts';
export { checkProductionFiles, type ClusterSetup, PRODUCTION_RULES } from './production.ts';
export { findIgnoredKeys, mergeReloaded } from './reloadable.ts';
export * from './built-config.ts';
export { acceptingReleasedConfig, completeConfig, overlay, RELEASED_OPTIONS, RELEASED_OPTIONS_BY_FLAG } from './released.ts';
export type { ReleasedOption, RuntimeConfig as ReleasedConfig } from './released.ts';
export type { RuntimeConfig } from './runtime-config.ts';
export { expandTemplate } from './sockaddr/functions.ts';
export { FETCHABLE_KEYS, type FetchedLayer } from './source/fetched.ts';
export { listSystemInterfaces } from './system-interfaces.ts';
export { systemLoadEnvironment, systemSecretSources } from './system.ts';
export { type AgentTls, loadAgentTls, type TlsConfig } from './tls/load.ts';
export { AgentTlsStore } from './tls/store.ts';
