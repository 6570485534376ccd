// The other packages of Lictor import these. They are no public API and may change in any release.
export { runDataplane } from './dataplane.ts';
export type { EnvoyLauncher } from './host.ts';
export { type DataplaneSettings, DEFAULT_DATAPLANE_SETTINGS, isLocalXdsAddress } from './settings.ts';
