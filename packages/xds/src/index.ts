export { buildBootstrap } from './bootstrap/bootstrap.ts';
export type { BootstrapOptions, PrometheusOptions, SocketTarget } from './bootstrap/options.ts';
export { type BuildEnvironment, buildResources } from './build.ts';
export type { EnvoyEnvironment } from './extensions/context.ts';
export {
  decodeMessage,
  encodeMessage,
  type MessageName,
  type ProtoMessage,
  RESOURCE_TYPES,
  type ResourceKind,
  type Resources,
} from './proto/index.ts';
export * from './deprecated.ts';
