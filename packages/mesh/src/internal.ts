// The other packages of Lictor import these. They are no public API and may change in any release.
export { hiddenShare, largestShare } from './acl/hidden.ts';
export {
  type AclAccess,
  type AclLevel,
  type AclResource,
  aclsDisabled,
  allowAll,
  atExpiry,
  Authorizers,
  createPermissionRecorder,
  type Denial,
  explainAccess,
  formatRule,
  globalRules,
  hasNames,
  isExpired,
  isHostLikeName,
  isIdentityName,
  isTokenNotFound,
  leastPolicy,
  MAX_OBSERVATIONS,
  MAX_OBSERVED_NAME,
  observationKey,
  parseDenial,
  permissionDenied,
  permissionDeniedById,
  POLICY_TEMPLATES,
  type PolicyTemplate,
  RemoteTokens,
  renderTemplate,
  requireAccess,
  requireAccessBelow,
  type ResolvedAuthorizer,
  ruleFor,
  syntheticPolicies,
  type SyntheticPolicy,
  TokenCache,
  type TokenCacheDeps,
  tokenNotFound,
  translateLegacyRules,
  unobserved,
} from './acl/index.ts';
export { policyNameFault, roleNameFault } from './acl/names.ts';
export { isAclOutage } from './acl/outage.ts';
export { parsePolicy } from './acl/parse-rules.ts';
export { translateCheckedInstances, translateInstances, translateNodes, translateNodeServices } from './addresses/translate-results.ts';
export { type Addresses, nodeAddresses, serviceAddresses, servicePort } from './addresses/translate.ts';
export { canonicalisePath, spellRulePath } from './canonical-request/index.ts';
export { catalogProxyOf, representedBy } from './catalog-proxy.ts';
export { emptyCheckRow, LIVENESS_CHECK_ID, NODE_MAINTENANCE_ID, serviceMaintenanceId, probesItsService } from './check-rows.ts';
export { diagnose } from './doctor/diagnose.ts';
export { Examination } from './doctor/examination.ts';
export { KUBERNETES_PROBLEMS, KUBERNETES_RECORDS, withKubernetesRemedies } from './doctor/kubernetes.ts';
export type { Fact, Facts } from './doctor/facts.ts';
export { factOf, memberFactOf, readAuthorities } from './doctor/read-facts.ts';
export {
  type AclRequirement,
  checkConfigEntryKind,
  configEntryAcl,
  isAuthorised,
  isHttpLike,
  isReadableConfigEntry,
  type JwtProvider,
  jwtProviderSchema,
  mergeServiceConfig,
  adoptConfigEntry,
  configEntryTypeOf,
  type Mesh,
  meshSchema,
  parseWrittenConfigEntry,
  type RateLimits,
  rateLimitsSchema,
  type ResolveInput,
  resolveServiceConfig,
  type TypedConfigEntry,
  upstreamKey,
  usesHttp2,
} from './config-entry/index.ts';
export { compileRouteMatch, DEFAULT_CONNECT_TIMEOUT_MS, protocolOf, wantsGateway } from './discovery-chain/index.ts';
export { headerValuesOf, spellRoutePath } from './discovery-chain/match-route.ts';
export {
  apiGatewayConfig,
  chainBehind,
  createHostTable,
  EDGE_LIMITS,
  type EdgeEntries,
  edgeUpstreamId,
  findFilterProblem,
  findMatchProblem,
  type GatewayWrite,
  HIDDEN_DOT_SEGMENT,
  type HttpRouteRule,
  ingressDnsNames,
  ingressGatewayConfig,
  type IngressPlace,
  READABLE_BY_GATEWAY,
  reconcileGateways,
  withoutPort,
  inOrderOfRank,
  rankedRulesOf,
  routeRedirectOf,
} from './edge/index.ts';
export {
  DEFAULT_BACK_OFF_MS,
  type EnvoyExtension,
  type ExtensionArguments,
  type ExtensionGrpcService,
  type ExtensionRetries,
  type ExtensionTarget,
  hasTarget,
  parseExtension,
  parseLocalUri,
  parseVersionConstraint,
  readExtensions,
  validateExtensions,
  type WrittenExtension,
} from './envoy-extension/index.ts';
export { indexOfEvents } from './event-index.ts';
export {
  agentCheckFilterType,
  agentMemberFilterType,
  agentServiceFilterType,
  checkServiceNodeFilterType,
  fields,
  healthCheckFilterType,
  intentionFilterType,
  nodeFilterType,
  nodeInfoFilterType,
  nodeServiceFilterType,
  serviceDefaultsFilterType,
  serviceInstanceFilterType,
} from './filter/index.ts';
export { compileFilter, exportedServiceFilterType } from './filter/index.ts';
export * as goHash from './go-hash.ts';
export {
  AuditLog,
  auditWarnings,
  checkLegacyEditAllowed,
  CLIENT_CERT_HEADER,
  compareIntentions,
  createDefaultRule,
  createIntentionsEntry,
  decodeIntentionsEntry,
  deleteSource,
  deleteSourceById,
  encodeIntention,
  encodeIntentionsEntry,
  exactSource,
  type ExplainedDecision,
  hasPathRule,
  type IntentionWriteMode,
  isAudited,
  legacySource,
  matchIntentions,
  meshGatewayUri,
  parseIntentionName,
  parseRequestSketch,
  RELAYED_CALLER_PREFIX,
  type RequestSketch,
  describeRule,
  ruleIdOf,
  sortIntentions,
  splitDefaultRule,
  strongestRules,
  suggestIntentions,
  tokenGuardsOf,
  updateSourceById,
  upsertSource,
  usesAudit,
} from './intention/index.ts';
export {
  type CallFacts,
  edgeKey,
  type EdgeTally,
  isFailedResponse,
  LATENCY_BINS,
  latencyQuantileMs,
  MAX_TAP_RATE,
  outcomeOf,
  type ReportDelivery,
  authorizeReport,
  Tap,
  tapMarkOf,
  tappedInstanceOf,
  TapSender,
  TrafficMeter,
  validateTapQuery,
  validateTrafficReport,
  instanceIdOf,
  isValidInstance,
  type ReportedInstance,
  withInstance,
} from './observed-traffic/index.ts';
export { joinProblems, META_MAX_PAIRS } from './problems.ts';
export { type ExposedPath, exposedPathsOf } from './proxy-settings/exposed-paths.ts';
export { escapeFormat, type FormatVariable, parseFormat } from './proxy-settings/format.ts';
export {
  DEFAULT_ACCESS_LOG_FIELDS,
  DEFAULT_UPSTREAM_LIMIT,
  type Faults,
  localityTiers,
  NS_PER_MS,
  OpaqueConfig,
  type OutlierPolicy,
  readUpstreamSettings,
  type UpstreamSettings,
  type Warn,
} from './proxy-settings/index.ts';
export { regexSize } from './regex-size.ts';
export { compileRegex, quoteRegex, type Regex } from './regex.ts';
export {
  allocateSidecarPort,
  assignCheckIds,
  checkTargets,
  checkType,
  collectChecks,
  DEFAULT_OUTBOUND_PORT,
  defaultSidecarChecks,
  destinationOf,
  destinationServerName,
  expandSidecar,
  findServiceProblems,
  isAnyAddress,
  isValidCheckStatus,
  sidecarId,
  telemetrySocketPath,
  validateCheck,
  validateNodeMeta,
  validateServiceMeta,
  validateWeights,
} from './service/index.ts';
export {
  canonicalHost,
  findDeniedServices,
  findDestinations,
  findInterceptedAddresses,
  type InterceptedAddress,
  type InterceptedDestination,
  type Interceptor,
} from './service/interception.ts';
export { INTERCEPT_TAGS, PARTLY_MESHED_META } from './service/transparent.ts';
export { filterText } from './filter/filter-text.ts';
export { unquote } from './filter/parse-value.ts';
export { findCaProblem } from './config-entry/kinds/certificates.ts';
export type { RouteBackend } from './config-entry/kinds/route-backend.ts';
export { isServerName } from './config-entry/kinds/tls-parameters.ts';
export { findOwnField } from './edge/own-fields.ts';
