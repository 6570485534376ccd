export { type BootstrapOptions, buildBootstrap, type PrometheusOptions, type SocketTarget } from './bootstrap/index.ts';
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
