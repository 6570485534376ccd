// A release has exported these names, so they go on working. New code does not use them.
import type { LictorError } from './errors.ts';
import { METHODS, RetryBudget, type RetryBudgetOptions, type RpcContract, type RpcMethod, type ServerRpc } from './rpc/index.ts';

export {
  /** @deprecated Only Lictor's own packages need this. */
  doneWithin,
  /** @deprecated Only Lictor's own packages need this. */
  type HostPort,
  /** @deprecated Only Lictor's own packages need this. */
  joinHostPort,
  /** @deprecated Only Lictor's own packages need this. */
  mapInSteps,
  /** @deprecated Only Lictor's own packages need this. */
  parseHostPort,
  /** @deprecated Only Lictor's own packages need this. */
  parseHostPortOr,
  /** @deprecated Only Lictor's own packages need this. */
  randomInteger,
  /** @deprecated Only Lictor's own packages need this. */
  runToEnd,
  /** @deprecated Only Lictor's own packages need this. */
  shuffle,
  /** @deprecated Only Lictor's own packages need this. */
  shuffled,
  /** @deprecated Only Lictor's own packages need this. */
  splitHostPort,
  /** @deprecated Only Lictor's own packages need this. */
  type Steps,
} from '@lictor/base';
export {
  /** @deprecated Only Lictor's own packages need this. */
  accessLogsConfig,
  /** @deprecated Only Lictor's own packages need this. */
  ACL_ACCESSES,
  /** @deprecated Only Lictor's own packages need this. */
  ACL_DOWN_POLICIES,
  /** @deprecated Only Lictor's own packages need this. */
  ACL_RESOURCES,
  /** @deprecated Only Lictor's own packages need this. */
  aclAuthMethod,
  /** @deprecated Only Lictor's own packages need this. */
  aclBindingRule,
  /** @deprecated Only Lictor's own packages need this. */
  aclLoginRequest,
  /** @deprecated Only Lictor's own packages need this. */
  aclObservation,
  /** @deprecated Only Lictor's own packages need this. */
  aclPolicy,
  /** @deprecated Only Lictor's own packages need this. */
  aclRole,
  /** @deprecated Only Lictor's own packages need this. */
  aclTemplateVariables,
  /** @deprecated Only Lictor's own packages need this. */
  aclToken,
  /** @deprecated Only Lictor's own packages need this. */
  aclTokenRequest,
  /** @deprecated Only Lictor's own packages need this. */
  type AllowedUpstream,
  /** @deprecated Only Lictor's own packages need this. */
  ANONYMOUS_ACCESSOR_ID,
  /** @deprecated Only Lictor's own packages need this. */
  ANONYMOUS_SECRET_ID,
  /** @deprecated Only Lictor's own packages need this. */
  autopilotConfiguration,
  /** @deprecated Only Lictor's own packages need this. */
  autopilotConfigurationRequest,
  /** @deprecated Only Lictor's own packages need this. */
  autopilotSettings,
  /** @deprecated Only Lictor's own packages need this. */
  autopilotState,
  /** @deprecated Only Lictor's own packages need this. */
  caConfiguration,
  /** @deprecated Only Lictor's own packages need this. */
  caConfigurationRequest,
  /** @deprecated Only Lictor's own packages need this. */
  caLifetimes,
  /** @deprecated Only Lictor's own packages need this. */
  caRoot,
  /** @deprecated Only Lictor's own packages need this. */
  caRoots,
  /** @deprecated Only Lictor's own packages need this. */
  type CatalogOverview,
  /** @deprecated Only Lictor's own packages need this. */
  chainOverrides,
  /** @deprecated Only Lictor's own packages need this. */
  configEntry,
  /** @deprecated Only Lictor's own packages need this. */
  connectAuthorizeRequest,
  /** @deprecated Only Lictor's own packages need this. */
  connectProxyConfig,
  /** @deprecated Only Lictor's own packages need this. */
  coordinate,
  /** @deprecated Only Lictor's own packages need this. */
  coordinateUpdateRequest,
  /** @deprecated Only Lictor's own packages need this. */
  DEFAULT_AUTOPILOT,
  /** @deprecated Only Lictor's own packages need this. */
  DEFAULT_NAMESPACE,
  /** @deprecated Only Lictor's own packages need this. */
  deregisterRequest,
  /** @deprecated Only Lictor's own packages need this. */
  EDGE_KINDS,
  /** @deprecated Only Lictor's own packages need this. */
  type EdgeBackend,
  /** @deprecated Only Lictor's own packages need this. */
  type EdgeCertificate,
  /** @deprecated Only Lictor's own packages need this. */
  type EdgeCertificateSource,
  /** @deprecated Only Lictor's own packages need this. */
  type EdgeConfig,
  /** @deprecated Only Lictor's own packages need this. */
  type EdgeFilters,
  /** @deprecated Only Lictor's own packages need this. */
  type EdgeKind,
  /** @deprecated Only Lictor's own packages need this. */
  type EdgeListener,
  /** @deprecated Only Lictor's own packages need this. */
  edgeReport,
  /** @deprecated Only Lictor's own packages need this. */
  type EdgeReport,
  /** @deprecated Only Lictor's own packages need this. */
  type EdgeRule,
  /** @deprecated Only Lictor's own packages need this. */
  type EdgeSnapshot,
  /** @deprecated Only Lictor's own packages need this. */
  type EdgeTlsParameters,
  /** @deprecated Only Lictor's own packages need this. */
  type EdgeUpstream,
  /** @deprecated Only Lictor's own packages need this. */
  type EdgeVirtualHost,
  /** @deprecated Only Lictor's own packages need this. */
  exportedServiceSni,
  /** @deprecated Only Lictor's own packages need this. */
  exposeConfig,
  /** @deprecated Only Lictor's own packages need this. */
  exposePath,
  /** @deprecated Only Lictor's own packages need this. */
  type ExternalDestination,
  /** @deprecated Only Lictor's own packages need this. */
  firedEvent,
  /** @deprecated Only Lictor's own packages need this. */
  flatInstance,
  /** @deprecated Only Lictor's own packages need this. */
  type GatewayAddress,
  /** @deprecated Only Lictor's own packages need this. */
  type GatewayExport,
  /** @deprecated Only Lictor's own packages need this. */
  gatewayService,
  /** @deprecated Only Lictor's own packages need this. */
  type GatewaySnapshot,
  /** @deprecated Only Lictor's own packages need this. */
  type GatewayTarget,
  /** @deprecated Only Lictor's own packages need this. */
  GLOBAL_MANAGEMENT_POLICY_ID,
  /** @deprecated Only Lictor's own packages need this. */
  GLOBAL_READ_ONLY_POLICY_ID,
  /** @deprecated Only Lictor's own packages need this. */
  healthCheck,
  /** @deprecated Only Lictor's own packages need this. */
  healthCheckDefinition,
  /** @deprecated Only Lictor's own packages need this. */
  type HealthCounts,
  /** @deprecated Only Lictor's own packages need this. */
  type InboundSnapshot,
  /** @deprecated Only Lictor's own packages need this. */
  intention,
  /** @deprecated Only Lictor's own packages need this. */
  intentionJwtRequirement,
  /** @deprecated Only Lictor's own packages need this. */
  intentionPermission,
  /** @deprecated Only Lictor's own packages need this. */
  intentionRequest,
  /** @deprecated Only Lictor's own packages need this. */
  type InterceptedAddresses,
  /** @deprecated Only Lictor's own packages need this. */
  issuedCert,
  /** @deprecated Only Lictor's own packages need this. */
  KEYRING_OPERATIONS,
  /** @deprecated Only Lictor's own packages need this. */
  keyringReport,
  /** @deprecated Only Lictor's own packages need this. */
  keyringRequest,
  /** @deprecated Only Lictor's own packages need this. */
  kvEntry,
  /** @deprecated Only Lictor's own packages need this. */
  kvWrite,
  /** @deprecated Only Lictor's own packages need this. */
  type ListedService,
  /** @deprecated Only Lictor's own packages need this. */
  type MeshEndpoint,
  /** @deprecated Only Lictor's own packages need this. */
  meshGatewayConfig,
  /** @deprecated Only Lictor's own packages need this. */
  type MeshLocality,
  /** @deprecated Only Lictor's own packages need this. */
  NAME_PREFIX_MATCH,
  /** @deprecated Only Lictor's own packages need this. */
  node,
  /** @deprecated Only Lictor's own packages need this. */
  nodeCoordinate,
  /** @deprecated Only Lictor's own packages need this. */
  type NodeInfo,
  /** @deprecated Only Lictor's own packages need this. */
  nodeService,
  /** @deprecated Only Lictor's own packages need this. */
  oidcAuthUrlRequest,
  /** @deprecated Only Lictor's own packages need this. */
  oidcCallbackRequest,
  /** @deprecated Only Lictor's own packages need this. */
  PEERING_STATES,
  /** @deprecated Only Lictor's own packages need this. */
  peeringEstablishRequest,
  /** @deprecated Only Lictor's own packages need this. */
  peeringServerName,
  /** @deprecated Only Lictor's own packages need this. */
  peeringTokenRequest,
  /** @deprecated Only Lictor's own packages need this. */
  preparedQueryDefinition,
  /** @deprecated Only Lictor's own packages need this. */
  type ProxyRejection,
  /** @deprecated Only Lictor's own packages need this. */
  type ProxyReport,
  /** @deprecated Only Lictor's own packages need this. */
  type ProxyResources,
  /** @deprecated Only Lictor's own packages need this. */
  type ProxySnapshotChange,
  /** @deprecated Only Lictor's own packages need this. */
  proxySnapshotRequest,
  /** @deprecated Only Lictor's own packages need this. */
  type ProxySnapshotRequest,
  /** @deprecated Only Lictor's own packages need this. */
  type ProxyStream,
  /** @deprecated Only Lictor's own packages need this. */
  raftIndex,
  /** @deprecated Only Lictor's own packages need this. */
  registerCheck,
  /** @deprecated Only Lictor's own packages need this. */
  registerRequest,
  /** @deprecated Only Lictor's own packages need this. */
  registerService,
  /** @deprecated Only Lictor's own packages need this. */
  serviceAddress,
  /** @deprecated Only Lictor's own packages need this. */
  serviceAi,
  /** @deprecated Only Lictor's own packages need this. */
  servicePort,
  /** @deprecated Only Lictor's own packages need this. */
  type ServiceSummary,
  /** @deprecated Only Lictor's own packages need this. */
  type ServiceTopology,
  /** @deprecated Only Lictor's own packages need this. */
  session,
  /** @deprecated Only Lictor's own packages need this. */
  sessionCreateRequest,
  /** @deprecated Only Lictor's own packages need this. */
  type SidecarSnapshot,
  /** @deprecated Only Lictor's own packages need this. */
  signedAgentCert,
  /** @deprecated Only Lictor's own packages need this. */
  sourceIntention,
  /** @deprecated Only Lictor's own packages need this. */
  storedCheckDefinition,
  /** @deprecated Only Lictor's own packages need this. */
  type TerminatedService,
  /** @deprecated Only Lictor's own packages need this. */
  TOPOLOGY_KINDS,
  /** @deprecated Only Lictor's own packages need this. */
  type TopologyKind,
  /** @deprecated Only Lictor's own packages need this. */
  type TopologyNeighbour,
  /** @deprecated Only Lictor's own packages need this. */
  trafficQuery,
  /** @deprecated Only Lictor's own packages need this. */
  type TrafficQuery,
  /** @deprecated Only Lictor's own packages need this. */
  trafficReport,
  /** @deprecated Only Lictor's own packages need this. */
  type TrafficReport,
  /** @deprecated Only Lictor's own packages need this. */
  transparentProxyConfig,
  /** @deprecated Only Lictor's own packages need this. */
  TXN_CATALOG_VERBS,
  /** @deprecated Only Lictor's own packages need this. */
  TXN_KV_VERBS,
  /** @deprecated Only Lictor's own packages need this. */
  type UiEvent,
  /** @deprecated Only Lictor's own packages need this. */
  type UiSettings,
  /** @deprecated Only Lictor's own packages need this. */
  upstream,
  /** @deprecated Only Lictor's own packages need this. */
  upstreamId,
  /** @deprecated Only Lictor's own packages need this. */
  type UpstreamName,
  /** @deprecated Only Lictor's own packages need this. */
  type UpstreamSnapshot,
  /** @deprecated Only Lictor's own packages need this. */
  weights,
} from './api/index.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  SNAPSHOT_HEARTBEAT_MS,
} from './api/proxy-snapshot-change.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  closestTo,
} from './encoding/closest.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  adviseDuration,
  /** @deprecated Only Lictor's own packages need this. */
  explainDuration,
} from './encoding/duration.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  foldKey,
} from './encoding/fold-key.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type InputDocument,
  /** @deprecated Only Lictor's own packages need this. */
  parseJsonWithPositions,
} from './encoding/hcl/index.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  HTTP_TOKEN,
} from './encoding/http-token.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  joinInputErrors,
} from './encoding/input-error.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type InputFormat,
  /** @deprecated Only Lictor's own packages need this. */
  parseInput,
  /** @deprecated Only Lictor's own packages need this. */
  parseInputJson,
} from './encoding/input-text.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  jsonInteger,
} from './encoding/json-integer.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  MSGPACK_OPTIONS,
} from './encoding/msgpack-options.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  decodeText,
  /** @deprecated Only Lictor's own packages need this. */
  TextEncodingError,
  /** @deprecated Only Lictor's own packages need this. */
  decodeInputText,
} from './encoding/text.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  ENVOY_VERSIONS,
  /** @deprecated Only Lictor's own packages need this. */
  envoyVersionWarning,
} from './envoy-versions.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  assert,
} from './errors.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  hostOfMember,
  /** @deprecated Only Lictor's own packages need this. */
  isServerMember,
  /** @deprecated Only Lictor's own packages need this. */
  portOfMember,
  /** @deprecated Only Lictor's own packages need this. */
  type PortTag,
} from './member.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type AclContract,
  /** @deprecated Only Lictor's own packages need this. */
  type AclRule,
  /** @deprecated Only Lictor's own packages need this. */
  type AclTokenFilter,
  /** @deprecated Only Lictor's own packages need this. */
  type AddressOwner,
  /** @deprecated Only Lictor's own packages need this. */
  type CallTarget,
  /** @deprecated Only Lictor's own packages need this. */
  type CatalogFilter,
  /** @deprecated Only Lictor's own packages need this. */
  type Idempotent,
  /** @deprecated Only Lictor's own packages need this. */
  type IdempotentMethod,
  /** @deprecated Only Lictor's own packages need this. */
  type IntentionCheckReply,
  /** @deprecated Only Lictor's own packages need this. */
  type InternalContract,
  /** @deprecated Only Lictor's own packages need this. */
  type JsonText,
  /** @deprecated Only Lictor's own packages need this. */
  type ManualIpsReply,
  /** @deprecated Only Lictor's own packages need this. */
  mayRepeat,
  /** @deprecated Only Lictor's own packages need this. */
  type MethodRules,
  /** @deprecated Only Lictor's own packages need this. */
  METHODS,
  /** @deprecated Only Lictor's own packages need this. */
  pauseBeforeRetry,
  /** @deprecated Only Lictor's own packages need this. */
  type PauseOptions,
  /** @deprecated Only Lictor's own packages need this. */
  type Permission,
  /** @deprecated Only Lictor's own packages need this. */
  type RaftConfiguration,
  /** @deprecated Only Lictor's own packages need this. */
  type Read,
  /** @deprecated Only Lictor's own packages need this. */
  type ReadMethod,
  /** @deprecated Only Lictor's own packages need this. */
  type ReadReply,
  /** @deprecated Only Lictor's own packages need this. */
  type RequiredAccess,
  /** @deprecated Only Lictor's own packages need this. */
  type ResolvedServiceConfig,
  /** @deprecated Only Lictor's own packages need this. */
  RetryBudget,
  /** @deprecated Only Lictor's own packages need this. */
  type RetryBudgetOptions,
  /** @deprecated Only Lictor's own packages need this. */
  type RpcContract,
  /** @deprecated Only Lictor's own packages need this. */
  rulesOf,
  /** @deprecated Only Lictor's own packages need this. */
  type ServiceInstance,
  /** @deprecated Only Lictor's own packages need this. */
  type ServiceQuery,
  /** @deprecated Only Lictor's own packages need this. */
  type Usage,
  /** @deprecated Only Lictor's own packages need this. */
  type WaitLimits,
  /** @deprecated Only Lictor's own packages need this. */
  waitTimeMs,
  /** @deprecated Only Lictor's own packages need this. */
  type Write,
  /** @deprecated Only Lictor's own packages need this. */
  type WriteMethod,
  /** @deprecated Only Lictor's own packages need this. */
  type WriteReply,
} from './rpc/index.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  locateFaults,
  /** @deprecated Only Lictor's own packages need this. */
  withHint,
} from './schema/locate-faults.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  foldName,
  /** @deprecated Only Lictor's own packages need this. */
  isSameName,
} from './service-name.ts';

/** @deprecated Use `RetryBudget`. */
export class Patience extends RetryBudget {
  /** @deprecated Use `remainingMs`. */
  restMs(failure: LictorError | undefined): number {
    return this.remainingMs(failure);
  }
}

/** @deprecated Use `RetryBudgetOptions`. */
export type PatienceOptions = RetryBudgetOptions;

/** @deprecated Use `ServerRpc`. */
export type ServerPort = ServerRpc;

/** @deprecated Use `METHODS`, which tells apart what a method does and whether it may be repeated. */
export const METHOD_KINDS = Object.fromEntries(
  Object.entries(METHODS).map(([method, { isRepeatable }]) => [method, isRepeatable ? 'read' : 'write']),
) as { readonly [M in RpcMethod]: RpcContract[M]['kind'] };
