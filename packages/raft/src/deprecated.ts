// A release has exported these names, so they go on working. New code does not use them.
export {
  /** @deprecated Only Lictor's own packages need this. */
  assertInvariant,
} from './core/errors.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  entryBytes,
} from './core/entry.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  isJoint,
  /** @deprecated Only Lictor's own packages need this. */
  isSoleVoter,
} from './core/membership.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  Progress,
} from './core/progress.ts';
export type {
  /** @deprecated Renamed to `RaftDeps`. */
  RaftDeps as RaftPorts,
} from './core/options.ts';
export type {
  /** @deprecated Renamed to `NodeDeps`. */
  NodeDeps as NodePorts,
} from './driver/options.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  GRPC_CHANNEL_OPTIONS,
} from './transport/grpc-transport.ts';
export type {
  /** @deprecated Renamed to `GrpcTransportDeps`. */
  GrpcTransportDeps as GrpcTransportPorts,
} from './transport/peer.ts';
