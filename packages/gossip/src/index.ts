/// <reference types="node" preserve="true" />
import '@lictor/protocol/internal/check-node';

export {
  type Candidate,
  LAN_PROFILE,
  LOCAL_PROFILE,
  type PoolDeps,
  type PoolOptions,
  type PoolProfile,
  WAN_PROFILE,
} from './driver/options.ts';
export { GossipPool, type QueryOptions, type ReceivedQuery } from './driver/pool.ts';
export type { KeyManager, KeyResult } from './driver/key-manager.ts';
export { NodeTransport, type NodeTransportOptions } from './driver/node-transport.ts';
export type { Transport, TransportHandlers, TransportTrouble } from './driver/ports.ts';
export { GOSSIP_ERROR_CODES, GossipError, type GossipErrorCode } from './errors.ts';
export { distance } from './serf/index.ts';
export type { Coordinate, JoinResult, Member, MembershipEvent, MemberStatus, QueryRequest, QueryResponse, UserEvent } from './types.ts';
export * from './deprecated.ts';
