export { type AclRequirement, type ConfigEntryAcl, configEntryAcl, isAuthorised } from './acl.ts';
export {
  adoptConfigEntry,
  type ConfigEntrySource,
  configEntryTypeOf,
  checkConfigEntryKind,
  encodeConfigEntry,
  isReadableConfigEntry,
  parseConfigEntry,
  parseWrittenConfigEntry,
} from './parse.ts';
export type { TypedConfigEntry } from './typed-entry.ts';
export { mergeServiceConfig } from './merge.ts';
export { type ResolveInput, resolveServiceConfig } from './resolve.ts';
export { upstreamKey } from './kinds/upstream-config.ts';
export { isHttpLike, usesHttp2 } from './kinds/meta.ts';
export { type JwtProvider, jwtProviderSchema } from './kinds/jwt-provider.ts';
export { type Mesh, meshSchema } from './kinds/mesh.ts';
export { type RateLimits, rateLimitsSchema } from './kinds/rate-limits.ts';
