import type { Random, Secret } from '@lictor/protocol';
import type { AgentCache, AgentPools, Membership } from '../contracts/index.ts';
import type { GrpcPortsDeps } from '../grpc/ports.ts';
import type { AdsDeps } from '../xds/service.ts';

/** The dependencies of the gRPC API. */
export interface GrpcApiDeps extends GrpcPortsDeps, Omit<AdsDeps, 'slices' | 'countServers'> {
  readonly cache: AgentCache;
  readonly membership: Pick<Membership, 'members'>;
  readonly pools: AgentPools;
  readonly random: Random;
  readonly defaultToken: () => Secret;
}
