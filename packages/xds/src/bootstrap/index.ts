export { buildBootstrap } from './bootstrap.ts';
export type { BootstrapOptions, PrometheusOptions, SocketTarget } from './options.ts';
export { statsdServersOf } from './stats-sinks.ts';
