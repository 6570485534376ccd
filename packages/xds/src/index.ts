export * from './ads/index.ts';
export * from './bootstrap/index.ts';
export { buildResources } from './build.ts';
export { checkExtensionFields } from './extensions/apply.ts';
export type { EnvoyEnvironment } from './extensions/context.ts';
export {
  decodeMessage,
  decodeUntrusted,
  encodeMessage,
  loadProtoType,
  type MessageName,
  type ProtoMessage,
  RESOURCE_TYPES,
  type ResourceKind,
  type Resources,
} from './proto/index.ts';
export { explainRejection } from './resources/explain.ts';
