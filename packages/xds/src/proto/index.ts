export * from './envoy.ts';
export type { TypedMessage } from './generated/messages.ts';
export * from './messages.ts';
export { describeProtoFile, findProtoType, loadProtoType, protoPathOf } from './registry.ts';
export * from './wire.ts';
