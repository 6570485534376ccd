export * from './envoy.ts';
export type { TypedMessage } from './generated/messages.ts';
export * from './messages.ts';
export { findProtoFile, findProtoType } from './registry.ts';
