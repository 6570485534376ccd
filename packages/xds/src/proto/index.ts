export * from './envoy.ts';
export type { TypedMessage } from './generated/messages.ts';
export * from './messages.ts';
export { findProtoFile, findProtoType, loadProtoType } from './registry.ts';
export * from './wire.ts';
