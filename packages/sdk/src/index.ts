/// <reference types="node" preserve="true" />
export type { ExplainedDecision, RequestSketch, TypedConfigEntry } from '@lictor/mesh/internal';
export {
  type AclExplanation,
  type AclLearning,
  type AclLoginRequest,
  type AclReplicationStatus,
  type AclResource,
  type CaConfiguration,
  type CaRoots,
  type ConfigEntry,
  type ConfigEntryChange,
  type ConfigEntryKind,
  type ConnectAuthorizeRequest,
  type DeregisterRequest,
  type DiscoveryChain,
  type DoctorReport,
  type ExportedService,
  type Intention,
  type IntentionSuggestions,
  type IssuedCert,
  type KvEntry,
  type Logger,
  type Node,
  type NodeCoordinate,
  type ObservedTraffic,
  type OidcAuthUrlRequest,
  type OidcCallbackRequest,
  type Peering,
  type PeeringEstablishRequest,
  type PeeringState,
  type PeeringTokenRequest,
  type PreparedQuery,
  Secret,
  type TapPage,
  type TapRecord,
} from '@lictor/protocol';
export { type Address, parseAddress } from './address.ts';
export { type ClientConfig, createClient, LictorClient } from './client.ts';
export type { TokenListOptions } from './endpoints/acl-collections.ts';
export type {
  ApiAuthMethod,
  ApiBindingRule,
  ApiGrants,
  ApiPolicy,
  ApiPolicyTemplate,
  ApiRole,
  ApiToken,
  AuthMethodInput,
  AuthMethodSummary,
  BindingRuleInput,
  ExpandedToken,
  LinkInput,
  NodeIdentity,
  PolicyInput,
  PolicySummary,
  RoleInput,
  ServiceIdentity,
  TemplatedPolicy,
  TemplateVariables,
  TokenInput,
} from './endpoints/acl-types.ts';
export type { AclApi } from './endpoints/acl.ts';
export type {
  AgentMember,
  AgentSelf,
  AgentService,
  ApiHealthCheck,
  Authorization,
  CheckRegistration,
  ServiceRegistration,
} from './endpoints/agent-types.ts';
export type { AgentTokenKind, MembersOptions } from './endpoints/agent.ts';
export type { CatalogNode, CatalogService, Registration, RegistrationCheck } from './endpoints/catalog.ts';
export type { ConfigEntryInput } from './endpoints/config.ts';
export type {
  CaConfigurationInput,
  IntentionCheck,
  IntentionInput,
  SuggestOptions,
  TapOptions,
  TrafficOptions,
} from './endpoints/connect.ts';
export type { DatacenterCoordinates } from './endpoints/coordinate.ts';
export { eventIndex, type FireOptions, type UserEvent } from './endpoints/event.ts';
export type { ApiCheckServiceNode, HealthServiceOptions } from './endpoints/health.ts';
export type { KvDeleteOptions, KvPutOptions } from './endpoints/kv.ts';
export type {
  AutopilotConfiguration,
  AutopilotHealth,
  AutopilotServer,
  AutopilotState,
  KeyringOptions,
  KeyringPool,
  RaftConfiguration,
  RaftServer,
  ServerHealth,
} from './endpoints/operator.ts';
export type { ExecuteOptions, PreparedQueryExecution, PreparedQueryFailover, PreparedQueryInput } from './endpoints/prepared-query.ts';
export type { ApiSession, SessionDefinition } from './endpoints/session.ts';
export { type TxnKvOperation, type TxnOperationRequest, type TxnResponse, txnValue } from './endpoints/txn.ts';
export { clientFromEnvironment, configFromEnvironment, type Environment } from './environment.ts';
export { ApiError, ConfigurationError, isRetryable, TransportError } from './errors.ts';
export type { HttpClient, RequestOptions, TextAnswer } from './http.ts';
export type { LockingOptions, LostSignal } from './locks/contender.ts';
export { LockError } from './locks/lock-error.ts';
export { Lock, type LockOptions } from './locks/lock.ts';
export { Semaphore, type SemaphoreOptions } from './locks/semaphore.ts';
export type { Answer, QueryMeta, QueryOptions, TokenSource, WriteOptions } from './query.ts';
export type { TlsOptions } from './tls.ts';
export type { HttpResponse } from './transport.ts';
export { watch, watchHash, type WatchOptions } from './watch.ts';
export * from './deprecated.ts';
