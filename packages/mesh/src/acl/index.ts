export { type AclAccess, type AclResource, allowAll, type Authorizer, unobserved } from './authorizer.ts';
export { type AclObserver, Authorizers, type ResolvedAuthorizer } from './authorizers.ts';
export {
  aclsDisabled,
  type Denial,
  isTokenNotFound,
  parseDenial,
  permissionDenied,
  permissionDeniedById,
  requireAccess,
  requireAccessBelow,
  tokenNotFound,
} from './denial.ts';
export { leastPolicy, ruleFor } from './least-policy.ts';
export { parseRules } from './parse-rules.ts';
export { Permissions } from './permissions.ts';
export { type AclLevel, formatRule, hasNames, type PolicyRule } from './rule.ts';
export {
  globalRules,
  isHostLikeName,
  isIdentityName,
  POLICY_TEMPLATES,
  type PolicyTemplate,
  renderTemplate,
  type SyntheticPolicy,
  syntheticPolicies,
} from './templates.ts';
export { translateLegacyRules } from './translate-rules.ts';
export { explainAccess } from './explain.ts';
export { createPermissionRecorder, MAX_OBSERVATIONS, MAX_OBSERVED_NAME, observationKey } from './permission-recorder.ts';
export { atExpiry, isExpired, RemoteTokens } from './remote-tokens.ts';
export { TokenCache, type TokenCacheDeps } from './token-cache.ts';
