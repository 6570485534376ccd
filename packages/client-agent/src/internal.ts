// The other packages of Lictor import these. They are no public API and may change in any release.
export { askServers, type EnrollmentKind } from './auto-encrypt/ask-servers.ts';
export {
  AutoEncrypt,
  type AutoEncryptDeps,
  enrollAddresses,
  type EnrollAddressesOptions,
  type EnrolledIdentity,
} from './auto-encrypt/auto-encrypt.ts';
export { CheckTls } from './checks/index.ts';
export { fireInPool } from './events/events.ts';
export { openAgentTokens } from './local/index.ts';
export { findServers, joinTargets, memberName, memberTags, retryJoin, toApiCoordinate } from './membership/index.ts';
export { type KnownServer, ServerList, ServerRouter, type ServerSource } from './servers/index.ts';
export {
  createLogHub,
  createStreamWriter,
  ApiAuditLog,
  formatInterval,
  LogFileNames,
  MetricsRegistry,
  type MetricsSink,
  openStatsdSink,
  startMetrics,
} from './telemetry/index.ts';
export { CONSUL_FILE_NAME, CONSUL_FOLDERS, type ConsulFile, parseConsulFiles } from './local/consul-files.ts';
export { replaceStoredRows } from './local/persistence.ts';
