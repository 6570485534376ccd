// The other packages of Lictor import these. They are no public API and may change in any release.
export { type Agent, createAgent } from './agent.ts';
export { askServers, type EnrollmentKind } from './auto-encrypt/ask-servers.ts';
export * from './auto-encrypt/auto-encrypt.ts';
export { CheckTls } from './checks/index.ts';
export { fireInPool } from './events/events.ts';
export { CONSUL_FILE_NAME, CONSUL_FOLDERS, type ConsulFile, parseConsulFiles } from './local/consul-files.ts';
export { openAgentTokens } from './local/index.ts';
export { replaceStoredRows } from './local/persistence.ts';
export { findServers, joinTargets, memberName, memberTags, retryJoin, toApiCoordinate } from './membership/index.ts';
export { type Agent as ReleasedAgent, toReleasedAgent } from './released.ts';
export { type KnownServer, ServerList, ServerRouter, type ServerSource } from './servers/index.ts';
export { ApiAuditLog } from './telemetry/audit-log.ts';
export { LogFileNames } from './telemetry/log-file-names.ts';
export { createLogHub, createStreamWriter } from './telemetry/log-output.ts';
export { startMetrics } from './telemetry/runtime.ts';
export type { HeldToken } from './local/held-tokens.ts';
