import '@lictor/protocol/internal/check-node';

export { type EmbeddedAgent, type EmbeddedAgentOptions, startEmbeddedAgent } from './embedded.ts';
export { loadAgentConfig, type ProcessAgent, type ProcessAgentOptions, type SettingsSource, startProcessAgent } from './released.ts';
export type { ServerTiming } from './role/role.ts';
export type { ServiceNotifier } from './service-manager/notifier.ts';
export type { FetchedSettings } from './settings/source.ts';
export type { SystemAdapters } from './system-adapters.ts';
export * from './deprecated.ts';
