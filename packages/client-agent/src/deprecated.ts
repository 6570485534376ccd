import type { Clock, Logger } from '@lictor/base';
import { acceptingReleasedConfig, completeConfig, type ReleasedConfig } from '@lictor/config/internal';
import { memberTags as tagsOfMember } from './membership/member-tags.ts';
import { startMetrics as startAgentMetrics } from './telemetry/runtime.ts';

// This package has released these names, which now belong to other packages.
export {
  /** @deprecated Use `AgentStats` of `@lictor/api`. */
  type AgentStats,
  /** @deprecated Use `ApiDeps` of `@lictor/api`. */
  type ApiDeps,
  /** @deprecated Use `BuildInfo` of `@lictor/api`. */
  type BuildInfo,
  /** @deprecated Use `createDnsHandler` of `@lictor/api`. */
  createDnsHandler,
  /** @deprecated Use `DnsServer` of `@lictor/api`. */
  DnsServer,
  /** @deprecated Use `HttpApi` of `@lictor/api`. */
  type HttpApi,
  /** @deprecated Use `startGrpcApi` of `@lictor/api`. */
  startGrpcApi,
  /** @deprecated Use `startHttpApi` of `@lictor/api`. */
  startHttpApi,
} from '@lictor/api';
export {
  /** @deprecated Only Lictor's own packages need this. */
  createSniService,
  /** @deprecated Only Lictor's own packages need this. */
  type GrpcCall,
  /** @deprecated Only Lictor's own packages need this. */
  type SniService,
} from '@lictor/api/internal';
export {
  /** @deprecated Use `AclOptions` of `@lictor/config`. */
  type AclOptions,
  /** @deprecated Use `AgentTls` of `@lictor/config`. */
  type AgentTls,
  /** @deprecated Use `AgentTlsStore` of `@lictor/config`. */
  AgentTlsStore,
  /** @deprecated Use `ConfigError` of `@lictor/config`. */
  ConfigError,
  /** @deprecated Use `FlagValues` of `@lictor/config`. */
  type FlagValues,
  /** @deprecated Use `GossipConfig` of `@lictor/config`. */
  type GossipConfig,
  /** @deprecated Use `GossipPoolConfig` of `@lictor/config`. */
  type GossipPoolConfig,
  /** @deprecated Use `GossipTiming` of `@lictor/config`. */
  type GossipTiming,
  /** @deprecated Use `GrpcSettings` of `@lictor/config`. */
  type GrpcSettings,
  /** @deprecated Use `JoinConfig` of `@lictor/config`. */
  type JoinConfig,
  /** @deprecated Use `ListenAddress` of `@lictor/config`. */
  type ListenAddress,
  /** @deprecated Use `loadAgentTls` of `@lictor/config`. */
  loadAgentTls,
  /** @deprecated Use `loadConfig` of `@lictor/config`. */
  loadConfig,
  /** @deprecated Use `LoadEnvironment` of `@lictor/config`. */
  type LoadEnvironment,
  /** @deprecated Use `LoadRequest` of `@lictor/config`. */
  type LoadRequest,
  /** @deprecated Use `MetricsProxyConfig` of `@lictor/config`. */
  type MetricsProxyConfig,
  /** @deprecated Use `NOTHING_REQUESTED` of `@lictor/config`. */
  NOTHING_REQUESTED,
  /** @deprecated Use `resolveNodeId` of `@lictor/config`. */
  resolveNodeId,
  /** @deprecated Use `RuntimeConfig` of `@lictor/config`. */
  type RuntimeConfig,
  /** @deprecated Use `ServerSettings` of `@lictor/config`. */
  type ServerSettings,
  /** @deprecated Use `systemLoadEnvironment` of `@lictor/config`. */
  systemLoadEnvironment,
  /** @deprecated Use `TlsSettings` of `@lictor/config`. */
  type TlsSettings,
} from '@lictor/config';
export {
  /** @deprecated Only Lictor's own packages need this. */
  RELEASED_OPTIONS as ALL_OPTIONS,
  /** @deprecated Only Lictor's own packages need this. */
  checkNodeId,
  /** @deprecated Only Lictor's own packages need this. */
  enforcedDefaultPolicy,
  /** @deprecated Only Lictor's own packages need this. */
  expandTemplate,
  /** @deprecated Only Lictor's own packages need this. */
  type FirstReleaseSettings,
  /** @deprecated Only Lictor's own packages need this. */
  listSystemInterfaces,
  /** @deprecated Only Lictor's own packages need this. */
  type ReleasedOption as Option,
  /** @deprecated Only Lictor's own packages need this. */
  RELEASED_OPTIONS_BY_FLAG as OPTIONS_BY_FLAG,
} from '@lictor/config/internal';
export {
  /** @deprecated Only Lictor's own packages need this. */
  writeFileAtomic,
} from '@lictor/base/system';
export type {
  /** @deprecated Use `AgentDeps`. */
  AgentDeps as AgentPorts,
} from './released.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  AutoEncrypt,
  /** @deprecated Only Lictor's own packages need this. */
  type AutoEncryptDeps,
  /** @deprecated Only Lictor's own packages need this. */
  type AutoEncryptOptions,
  /** @deprecated Use `AutoEncryptDeps`. */
  type AutoEncryptDeps as AutoEncryptPorts,
  /** @deprecated Only Lictor's own packages need this. */
  enrollAddresses,
  /** @deprecated Only Lictor's own packages need this. */
  type EnrollAddressesOptions,
  /** @deprecated Only Lictor's own packages need this. */
  type EnrolledIdentity,
} from './auto-encrypt/auto-encrypt.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  CheckTls,
} from './checks/index.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  fireInPool,
} from './events/events.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  openAgentTokens,
} from './local/index.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  findServers,
  /** @deprecated Only Lictor's own packages need this. */
  memberName,
  /** @deprecated Only Lictor's own packages need this. */
  retryJoin,
  /** @deprecated Only Lictor's own packages need this. */
  toApiCoordinate,
} from './membership/index.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type KnownServer,
  /** @deprecated Only Lictor's own packages need this. */
  ServerList,
  /** @deprecated Only Lictor's own packages need this. */
  ServerRouter,
  /** @deprecated Only Lictor's own packages need this. */
  type ServerSource,
} from './servers/index.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  createLogHub,
  /** @deprecated Only Lictor's own packages need this. */
  createStreamWriter,
} from './telemetry/log-output.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type AgentMetrics,
} from './telemetry/runtime.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  formatInterval,
  /** @deprecated Only Lictor's own packages need this. */
  MetricsRegistry,
  /** @deprecated Only Lictor's own packages need this. */
  type MetricsSink,
  /** @deprecated Only Lictor's own packages need this. */
  openStatsdSink,
} from '@lictor/telemetry';

/** @deprecated Only Lictor's own packages need this. */
export const memberTags = acceptingReleasedConfig(tagsOfMember);
/** @deprecated Only Lictor's own packages need this. */
export const startMetrics = acceptingReleasedConfig((config, clock: Clock, logger?: Logger, currentConfig?: () => ReleasedConfig) =>
  startAgentMetrics(config, clock, logger, currentConfig && (() => completeConfig(currentConfig()))),
);
