export * from './ads/index.ts';
export * from './bootstrap/index.ts';
export { buildResources, buildResourcesInSteps } from './build.ts';
export { checkExtensionFields } from './extensions/apply.ts';
export type { EnvoyEnvironment } from './extensions/context.ts';
export {
  decodeMessage,
  decodeUntrusted,
  describeProtoFile,
  encodeMessage,
  loadProtoType,
  type MessageName,
  type MessagePair,
  type ProtoMessage,
  protoPathOf,
  RESOURCE_TYPES,
  type ResourceKind,
  type Resources,
} from './proto/index.ts';
export { accessLogsOf } from './resources/access-logs.ts';
export { explainRejection } from './resources/explain.ts';
export * from './observed-traffic/index.ts';
