// A release has exported these names, so they go on working. New code does not use them.
export {
  /** @deprecated Only Lictor's own packages need this. */
  assertInvariant,
  /** @deprecated Only Lictor's own packages need this. */
  entryBytes,
  /** @deprecated Only Lictor's own packages need this. */
  isJoint,
  /** @deprecated Only Lictor's own packages need this. */
  isSoleVoter,
  /** @deprecated Only Lictor's own packages need this. */
  Progress,
  /** @deprecated Renamed to `RaftDeps`. */
  type RaftPorts,
} from './core/index.ts';
export type {
  /** @deprecated Renamed to `NodeDeps`. */
  NodePorts,
} from './driver/index.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  GRPC_CHANNEL_OPTIONS,
  /** @deprecated Renamed to `GrpcTransportDeps`. */
  type GrpcTransportPorts,
} from './transport/grpc-transport.ts';
