export { type AclRequirement, type ConfigEntryAcl, configEntryAcl, isAuthorised } from './acl.ts';
export {
  type ConfigEntrySource,
  checkConfigEntryKind,
  encodeConfigEntry,
  isReadableConfigEntry,
  parseConfigEntry,
  parseWrittenConfigEntry,
} from './parse.ts';
export { mergeServiceConfig } from './merge.ts';
export { type ResolveInput, resolveServiceConfig, upstreamKey } from './resolve.ts';
export { isHttpLike } from './kinds/meta.ts';
