export * from './ads/index.ts';
export * from './bootstrap/index.ts';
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
export { buildResources } from './resources/build.ts';
export { explainRejection } from './resources/explain.ts';
