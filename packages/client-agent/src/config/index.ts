export { enforcedDefaultPolicy } from './build/index.ts';
export { ConfigError } from './config-error.ts';
export { type LoadEnvironment, type LoadRequest, loadConfig, NOTHING_REQUESTED } from './load.ts';
export { checkNodeId, resolveNodeId } from './node-id.ts';
export { ALL_OPTIONS, type Option, OPTIONS_BY_FLAG } from './options/index.ts';
export type { FlagValues } from './source/index.ts';
export { systemLoadEnvironment } from './system.ts';
export { expandTemplate } from './sockaddr/index.ts';
export { listSystemInterfaces } from './system-interfaces.ts';
