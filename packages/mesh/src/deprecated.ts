// A release has exported these names, so they go on working. New code does not use them.
import { type CheckDefinition, LictorError } from '@lictor/protocol/internal';
import { isValidCheckStatus, validateCheck } from './service/check.ts';

export {
  /** @deprecated Only Lictor's own packages need this. */
  type AclAccess,
  /** @deprecated Only Lictor's own packages need this. */
  type AclLevel,
  /** @deprecated Only Lictor's own packages need this. */
  type AclObserver,
  /** @deprecated Only Lictor's own packages need this. */
  type AclResource,
  /** @deprecated Only Lictor's own packages need this. */
  aclsDisabled,
  /** @deprecated Only Lictor's own packages need this. */
  allowAll,
  /** @deprecated Only Lictor's own packages need this. */
  atExpiry,
  /** @deprecated Only Lictor's own packages need this. */
  Authorizers,
  /** @deprecated Only Lictor's own packages need this. */
  createPermissionRecorder as createObserver,
  /** @deprecated Only Lictor's own packages need this. */
  type Denial,
  /** @deprecated Only Lictor's own packages need this. */
  explainAccess,
  /** @deprecated Only Lictor's own packages need this. */
  formatRule,
  /** @deprecated Only Lictor's own packages need this. */
  globalRules,
  /** @deprecated Only Lictor's own packages need this. */
  hasNames,
  /** @deprecated Only Lictor's own packages need this. */
  isExpired,
  /** @deprecated Only Lictor's own packages need this. */
  isIdentityName,
  /** @deprecated Only Lictor's own packages need this. */
  isTokenNotFound,
  /** @deprecated Only Lictor's own packages need this. */
  leastPolicy,
  /** @deprecated Only Lictor's own packages need this. */
  MAX_OBSERVATIONS,
  /** @deprecated Only Lictor's own packages need this. */
  MAX_OBSERVED_NAME,
  /** @deprecated Only Lictor's own packages need this. */
  observationKey,
  /** @deprecated Only Lictor's own packages need this. */
  parseDenial,
  /** @deprecated Only Lictor's own packages need this. */
  permissionDenied,
  /** @deprecated Only Lictor's own packages need this. */
  permissionDeniedById,
  /** @deprecated Only Lictor's own packages need this. */
  Permissions,
  /** @deprecated Only Lictor's own packages need this. */
  POLICY_TEMPLATES,
  /** @deprecated Only Lictor's own packages need this. */
  type PolicyTemplate,
  /** @deprecated Only Lictor's own packages need this. */
  RemoteTokens,
  /** @deprecated Only Lictor's own packages need this. */
  renderTemplate,
  /** @deprecated Only Lictor's own packages need this. */
  requireAccess,
  /** @deprecated Only Lictor's own packages need this. */
  requireAccessBelow,
  /** @deprecated Only Lictor's own packages need this. */
  type ResolvedAuthorizer,
  /** @deprecated Only Lictor's own packages need this. */
  ruleFor,
  /** @deprecated Only Lictor's own packages need this. */
  syntheticPolicies,
  /** @deprecated Only Lictor's own packages need this. */
  type SyntheticPolicy,
  /** @deprecated Only Lictor's own packages need this. */
  TokenCache,
  /** @deprecated Only Lictor's own packages need this. */
  type TokenCacheDeps,
  /** @deprecated Only Lictor's own packages need this. */
  tokenNotFound,
  /** @deprecated Only Lictor's own packages need this. */
  translateLegacyRules,
  /** @deprecated Only Lictor's own packages need this. */
  unobserved,
  /** @deprecated Only Lictor's own packages need this. */
  canonicalisePath,
  /** @deprecated Only Lictor's own packages need this. */
  type CanonicalPath,
  /** @deprecated Only Lictor's own packages need this. */
  spellRulePath,
  /** @deprecated Only Lictor's own packages need this. */
  type AclRequirement,
  /** @deprecated Only Lictor's own packages need this. */
  checkConfigEntryKind,
  /** @deprecated Only Lictor's own packages need this. */
  type ConfigEntryAcl,
  /** @deprecated Only Lictor's own packages need this. */
  configEntryAcl,
  /** @deprecated Only Lictor's own packages need this. */
  type ConfigEntrySource,
  /** @deprecated Only Lictor's own packages need this. */
  isAuthorised,
  /** @deprecated Only Lictor's own packages need this. */
  isHttpLike,
  /** @deprecated Only Lictor's own packages need this. */
  isReadableConfigEntry,
  /** @deprecated Only Lictor's own packages need this. */
  type JwtProvider,
  /** @deprecated Only Lictor's own packages need this. */
  jwtProviderSchema,
  /** @deprecated Only Lictor's own packages need this. */
  mergeServiceConfig,
  /** @deprecated Only Lictor's own packages need this. */
  type Mesh,
  /** @deprecated Only Lictor's own packages need this. */
  meshSchema,
  /** @deprecated Only Lictor's own packages need this. */
  parseWrittenConfigEntry,
  /** @deprecated Only Lictor's own packages need this. */
  type RateLimits,
  /** @deprecated Only Lictor's own packages need this. */
  rateLimitsSchema,
  /** @deprecated Only Lictor's own packages need this. */
  type ResolveInput,
  /** @deprecated Only Lictor's own packages need this. */
  resolveServiceConfig,
  /** @deprecated Only Lictor's own packages need this. */
  upstreamKey,
  /** @deprecated Only Lictor's own packages need this. */
  usesHttp2,
  /** @deprecated Only Lictor's own packages need this. */
  compileRouteMatch,
  /** @deprecated Only Lictor's own packages need this. */
  DEFAULT_CONNECT_TIMEOUT_MS,
  /** @deprecated Only Lictor's own packages need this. */
  protocolOf,
  /** @deprecated Only Lictor's own packages need this. */
  wantsGateway,
  /** @deprecated Only Lictor's own packages need this. */
  apiGatewayConfig,
  /** @deprecated Only Lictor's own packages need this. */
  chainBehind,
  /** @deprecated Only Lictor's own packages need this. */
  createHostTable,
  /** @deprecated Only Lictor's own packages need this. */
  EDGE_LIMITS,
  /** @deprecated Only Lictor's own packages need this. */
  type EdgeEntries,
  /** @deprecated Only Lictor's own packages need this. */
  edgeUpstreamId,
  /** @deprecated Only Lictor's own packages need this. */
  type GatewayWrite,
  /** @deprecated Only Lictor's own packages need this. */
  HIDDEN_DOT_SEGMENT,
  /** @deprecated Only Lictor's own packages need this. */
  ingressDnsNames,
  /** @deprecated Only Lictor's own packages need this. */
  ingressGatewayConfig,
  /** @deprecated Only Lictor's own packages need this. */
  type IngressPlace,
  /** @deprecated Only Lictor's own packages need this. */
  reconcileGateways,
  /** @deprecated Only Lictor's own packages need this. */
  withoutPort,
  /** @deprecated Only Lictor's own packages need this. */
  DEFAULT_BACK_OFF_MS,
  /** @deprecated Only Lictor's own packages need this. */
  type EnvoyExtension,
  /** @deprecated Only Lictor's own packages need this. */
  type ExtensionArguments,
  /** @deprecated Only Lictor's own packages need this. */
  type ExtensionGrpcService,
  /** @deprecated Only Lictor's own packages need this. */
  type ExtensionName,
  /** @deprecated Only Lictor's own packages need this. */
  type ExtensionRetries,
  /** @deprecated Only Lictor's own packages need this. */
  type ExtensionTarget,
  /** @deprecated Only Lictor's own packages need this. */
  hasTarget,
  /** @deprecated Only Lictor's own packages need this. */
  parseExtension,
  /** @deprecated Only Lictor's own packages need this. */
  parseLocalUri,
  /** @deprecated Only Lictor's own packages need this. */
  parseVersionConstraint,
  /** @deprecated Only Lictor's own packages need this. */
  readExtensions,
  /** @deprecated Only Lictor's own packages need this. */
  validateExtensions,
  /** @deprecated Only Lictor's own packages need this. */
  type WrittenExtension,
  /** @deprecated Only Lictor's own packages need this. */
  agentCheckFilterType,
  /** @deprecated Only Lictor's own packages need this. */
  agentMemberFilterType,
  /** @deprecated Only Lictor's own packages need this. */
  agentServiceFilterType,
  /** @deprecated Only Lictor's own packages need this. */
  at,
  /** @deprecated Only Lictor's own packages need this. */
  serviceInstanceFilterType as catalogServicesFilterType,
  /** @deprecated Only Lictor's own packages need this. */
  checkServiceNodeFilterType,
  /** @deprecated Only Lictor's own packages need this. */
  exportedServiceFilterType,
  /** @deprecated Only Lictor's own packages need this. */
  fields,
  /** @deprecated Only Lictor's own packages need this. */
  type FieldType,
  /** @deprecated Only Lictor's own packages need this. */
  type FilterField,
  /** @deprecated Only Lictor's own packages need this. */
  healthCheckFilterType,
  /** @deprecated Only Lictor's own packages need this. */
  intentionFilterType,
  /** @deprecated Only Lictor's own packages need this. */
  MAX_EXPRESSION_BYTES,
  /** @deprecated Only Lictor's own packages need this. */
  nodeFilterType,
  /** @deprecated Only Lictor's own packages need this. */
  nodeInfoFilterType,
  /** @deprecated Only Lictor's own packages need this. */
  nodeServiceFilterType,
  /** @deprecated Only Lictor's own packages need this. */
  parseExpression,
  /** @deprecated Only Lictor's own packages need this. */
  serviceDefaultsFilterType,
  /** @deprecated Only Lictor's own packages need this. */
  serviceInstanceFilterType,
  /** @deprecated Only Lictor's own packages need this. */
  AuditLog,
  /** @deprecated Only Lictor's own packages need this. */
  auditWarnings,
  /** @deprecated Only Lictor's own packages need this. */
  checkLegacyEditAllowed,
  /** @deprecated Only Lictor's own packages need this. */
  CLIENT_CERT_HEADER,
  /** @deprecated Only Lictor's own packages need this. */
  compareIntentions,
  /** @deprecated Only Lictor's own packages need this. */
  createDefaultRule,
  /** @deprecated Only Lictor's own packages need this. */
  createIntentionsEntry,
  /** @deprecated Only Lictor's own packages need this. */
  type DecisionLayer,
  /** @deprecated Only Lictor's own packages need this. */
  decodeIntentionsEntry,
  /** @deprecated Only Lictor's own packages need this. */
  DEFAULT_REASONS,
  /** @deprecated Only Lictor's own packages need this. */
  deleteSource,
  /** @deprecated Only Lictor's own packages need this. */
  deleteSourceById,
  /** @deprecated Only Lictor's own packages need this. */
  describeIntention,
  /** @deprecated Only Lictor's own packages need this. */
  encodeIntention,
  /** @deprecated Only Lictor's own packages need this. */
  encodeIntentionsEntry,
  /** @deprecated Only Lictor's own packages need this. */
  exactSource,
  /** @deprecated Only Lictor's own packages need this. */
  type ExplainedDecision,
  /** @deprecated Only Lictor's own packages need this. */
  hasPathRule,
  /** @deprecated Only Lictor's own packages need this. */
  intentionPrecedence,
  /** @deprecated Only Lictor's own packages need this. */
  type IntentionSourceFields,
  /** @deprecated Only Lictor's own packages need this. */
  type IntentionWriteMode,
  /** @deprecated Only Lictor's own packages need this. */
  isAudited,
  /** @deprecated Only Lictor's own packages need this. */
  type LegacyIdentity,
  /** @deprecated Only Lictor's own packages need this. */
  legacySource,
  /** @deprecated Only Lictor's own packages need this. */
  type MatchedRules,
  /** @deprecated Only Lictor's own packages need this. */
  matchIntentions,
  /** @deprecated Only Lictor's own packages need this. */
  meshGatewayUri,
  /** @deprecated Only Lictor's own packages need this. */
  parseIntentionName,
  /** @deprecated Only Lictor's own packages need this. */
  parseRequestSketch,
  /** @deprecated Only Lictor's own packages need this. */
  RELAYED_CALLER_PREFIX,
  /** @deprecated Only Lictor's own packages need this. */
  type RequestSketch,
  /** @deprecated Only Lictor's own packages need this. */
  ruleIdOf,
  /** @deprecated Only Lictor's own packages need this. */
  sortIntentions,
  /** @deprecated Only Lictor's own packages need this. */
  splitDefaultRule,
  /** @deprecated Only Lictor's own packages need this. */
  strongestRules,
  /** @deprecated Only Lictor's own packages need this. */
  suggestIntentions,
  /** @deprecated Only Lictor's own packages need this. */
  type TokenGuard,
  /** @deprecated Only Lictor's own packages need this. */
  tokenGuardsOf,
  /** @deprecated Only Lictor's own packages need this. */
  updateSourceById,
  /** @deprecated Only Lictor's own packages need this. */
  upsertSource,
  /** @deprecated Only Lictor's own packages need this. */
  usesAudit,
  /** @deprecated Only Lictor's own packages need this. */
  edgeKey,
  /** @deprecated Only Lictor's own packages need this. */
  type EdgeTally,
  /** @deprecated Only Lictor's own packages need this. */
  isFailedResponse,
  /** @deprecated Only Lictor's own packages need this. */
  LATENCY_BINS,
  /** @deprecated Only Lictor's own packages need this. */
  latencyQuantileMs,
  /** @deprecated Only Lictor's own packages need this. */
  outcomeOf,
  /** @deprecated Only Lictor's own packages need this. */
  type ReportDelivery,
  /** @deprecated Only Lictor's own packages need this. */
  TrafficMeter,
  /** @deprecated Only Lictor's own packages need this. */
  validateTrafficReport,
  /** @deprecated Only Lictor's own packages need this. */
  joinProblems,
  /** @deprecated Only Lictor's own packages need this. */
  type CallLimits,
  /** @deprecated Only Lictor's own packages need this. */
  DEFAULT_ACCESS_LOG_FIELDS,
  /** @deprecated Only Lictor's own packages need this. */
  DEFAULT_UPSTREAM_LIMIT,
  /** @deprecated Only Lictor's own packages need this. */
  type Faults,
  /** @deprecated Only Lictor's own packages need this. */
  localityTiers,
  /** @deprecated Only Lictor's own packages need this. */
  NS_PER_MS,
  /** @deprecated Only Lictor's own packages need this. */
  OpaqueConfig,
  /** @deprecated Only Lictor's own packages need this. */
  type OutlierPolicy,
  /** @deprecated Only Lictor's own packages need this. */
  readUpstreamSettings,
  /** @deprecated Only Lictor's own packages need this. */
  type UpstreamSettings,
  /** @deprecated Only Lictor's own packages need this. */
  type Warn,
  /** @deprecated Only Lictor's own packages need this. */
  regexSize,
  /** @deprecated Only Lictor's own packages need this. */
  compileRegex,
  /** @deprecated Only Lictor's own packages need this. */
  MAX_PATTERN_LENGTH,
  /** @deprecated Only Lictor's own packages need this. */
  MAX_PATTERN_SIZE,
  /** @deprecated Only Lictor's own packages need this. */
  type Regex,
  /** @deprecated Only Lictor's own packages need this. */
  allocateSidecarPort,
  /** @deprecated Only Lictor's own packages need this. */
  assignCheckIds,
  /** @deprecated Only Lictor's own packages need this. */
  checkTargets,
  /** @deprecated Only Lictor's own packages need this. */
  checkTenancy,
  /** @deprecated Only Lictor's own packages need this. */
  type CheckType,
  /** @deprecated Only Lictor's own packages need this. */
  checkType,
  /** @deprecated Only Lictor's own packages need this. */
  collectChecks,
  /** @deprecated Only Lictor's own packages need this. */
  DEFAULT_BIND_ADDRESS,
  /** @deprecated Only Lictor's own packages need this. */
  DEFAULT_OUTBOUND_PORT,
  /** @deprecated Only Lictor's own packages need this. */
  destinationOf,
  /** @deprecated Only Lictor's own packages need this. */
  destinationServerName,
  /** @deprecated Only Lictor's own packages need this. */
  expandSidecar,
  /** @deprecated Only Lictor's own packages need this. */
  findAgentServiceProblems,
  /** @deprecated Only Lictor's own packages need this. */
  findPortProblems,
  /** @deprecated Only Lictor's own packages need this. */
  findServiceProblems,
  /** @deprecated Only Lictor's own packages need this. */
  findUpstreamProblems,
  /** @deprecated Only Lictor's own packages need this. */
  isAnyAddress,
  /** @deprecated Only Lictor's own packages need this. */
  isEmptyCheck,
  /** @deprecated Only Lictor's own packages need this. */
  isValidCheckStatus,
  /** @deprecated Only Lictor's own packages need this. */
  type NestedSidecar,
  /** @deprecated Only Lictor's own packages need this. */
  normaliseProxy,
  /** @deprecated Only Lictor's own packages need this. */
  normaliseUpstream,
  /** @deprecated Only Lictor's own packages need this. */
  SIDECAR_MAX_PORT,
  /** @deprecated Only Lictor's own packages need this. */
  SIDECAR_MIN_PORT,
  /** @deprecated Only Lictor's own packages need this. */
  SIDECAR_SUFFIX,
  /** @deprecated Only Lictor's own packages need this. */
  sidecarId,
  /** @deprecated Only Lictor's own packages need this. */
  telemetrySocketPath,
  /** @deprecated Only Lictor's own packages need this. */
  upstreamBindAddress,
  /** @deprecated Only Lictor's own packages need this. */
  validateCheck,
  /** @deprecated Only Lictor's own packages need this. */
  validateNodeMeta,
  /** @deprecated Only Lictor's own packages need this. */
  validateServiceMeta,
  /** @deprecated Only Lictor's own packages need this. */
  validateTaggedAddresses,
  /** @deprecated Only Lictor's own packages need this. */
  validateUpstream,
  /** @deprecated Only Lictor's own packages need this. */
  validateWeights,
} from './internal.ts';
export * as goHash from './go-hash.ts';

/**
 * Validates a check definition in the order and with the messages of PUT /v1/agent/check/register.
 * @throws LictorError `invalid-argument`
 * @deprecated Only Lictor's own packages have needed this.
 */
export function validateCheckDefinition(check: CheckDefinition): void {
  if (check.Name === '') throw new LictorError('invalid-argument', 'Missing check name');
  if (check.Status !== '' && !isValidCheckStatus(check.Status)) throw new LictorError('invalid-argument', 'Bad check status');
  const problem = validateCheck(check);
  if (problem !== undefined) throw new LictorError('invalid-argument', `Invalid check: ${problem}`);
}
