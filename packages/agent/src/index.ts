import '@lictor/protocol/internal/check-node';

export { type EmbeddedAgent, type EmbeddedAgentOptions, startEmbeddedAgent } from './embedded.ts';
export { loadAgentConfig } from './load-config.ts';
export { type ProcessAgent, type ProcessAgentOptions, startProcessAgent } from './process-agent.ts';
export type { ServerTiming } from './role/role.ts';
export type { ServiceNotifier } from './service-manager/notifier.ts';
export type { FetchedSettings, SettingsSource } from './settings/source.ts';
export type { SystemAdapters } from './system-adapters.ts';
export * from './deprecated.ts';
