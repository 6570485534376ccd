/// <reference types="node" preserve="true" />
import '@lictor/protocol/internal/check-node';

export {
  type Candidate,
  GossipPool,
  type KeyManager,
  type KeyResult,
  LAN_PROFILE,
  LOCAL_PROFILE,
  NodeTransport,
  type NodeTransportOptions,
  type PoolDeps,
  type PoolOptions,
  type PoolProfile,
  type QueryOptions,
  type ReceivedQuery,
  type Transport,
  type TransportHandlers,
  type TransportTrouble,
  WAN_PROFILE,
} from './driver/index.ts';
export { GOSSIP_ERROR_CODES, GossipError, type GossipErrorCode } from './errors.ts';
export { distance } from './serf/index.ts';
export type { Coordinate, JoinResult, Member, MembershipEvent, MemberStatus, QueryRequest, QueryResponse, UserEvent } from './types.ts';
export * from './deprecated.ts';
