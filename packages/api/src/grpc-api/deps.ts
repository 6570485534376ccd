import type { Random, Secret } from '@lictor/protocol';
import type { AgentCache, AgentPools, Membership, TrafficMeters } from '../contracts/index.ts';
import type { LeaderView } from '../grpc/leader-guard.ts';
import type { GrpcPortsDeps } from '../grpc/ports.ts';
import type { AdsDeps } from '../xds/service.ts';

/** The dependencies of the gRPC API. */
export interface GrpcApiDeps extends GrpcPortsDeps, Omit<AdsDeps, 'slices' | 'countServers' | 'accessLogs' | 'leaderGuard'> {
  readonly cache: AgentCache;
  readonly membership: Pick<Membership, 'members'>;
  readonly pools: AgentPools;
  /** Undefined on a client agent. */
  readonly leader?: LeaderView | undefined;
  readonly traffic: TrafficMeters;
  readonly random: Random;
  readonly defaultToken: () => Secret;
}
