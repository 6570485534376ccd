import '@lictor/protocol/internal/check-node';

export { runDataplane } from './dataplane.ts';
export type { DataplaneHost, EnvoyLauncher, RunningEnvoy } from './host.ts';
export { type DataplaneSettings, DEFAULT_DATAPLANE_SETTINGS } from './settings.ts';
