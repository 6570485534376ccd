// The other packages of Lictor import these. They are no public API and may change in any release.
export { enforcedDefaultPolicy } from './build/acl.ts';
export { checkNodeId } from './node-id.ts';
export type { OptionSources } from './option-sources.ts';
export { ALL_OPTIONS, OPTIONS_BY_FLAG } from './options/table.ts';
export type { ConfigField, Option } from './options/types.ts';
export { plainAddresses } from './plain-addresses.ts';
export { formatReferenceRow } from './reference.ts';
export type { FirstReleaseSettings } from './runtime-config.ts';
export { expandTemplate } from './sockaddr/template.ts';
export { IMPLIED_OPTIONS } from './source/deprecated.ts';
export { listSystemInterfaces } from './system-interfaces.ts';
