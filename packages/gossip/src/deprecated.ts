// A release has exported these names, so they go on working. New code does not use them.
export type {
  /** @deprecated Renamed to `PoolDeps`. */
  PoolDeps as PoolPorts,
} from './driver/options.ts';
