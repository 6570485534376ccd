import type { Random } from '@lictor/base';
import type { Secret } from '@lictor/protocol/internal';
import type { AgentCache, AgentPools, ApiAudit, Membership, TrafficMeters } from '../contracts/index.ts';
import type { LeaderView } from '../grpc/leader-guard.ts';
import type { GrpcPortsDeps } from '../grpc/ports.ts';
import type { AdsDeps } from '../xds/service.ts';

/** The dependencies of the gRPC API. */
export interface GrpcApiDeps extends GrpcPortsDeps, Omit<AdsDeps, 'slices' | 'countServers' | 'accessLogs' | 'leaderGuard' | 'admission'> {
  /** Serves CA roots and DNS. */
  readonly cache: AgentCache;
  /** The members among which a server finds the other servers for dataplanes. */
  readonly membership: Pick<Membership, 'members'>;
  /** The gossip pools, whose changes update the list of servers. */
  readonly pools: AgentPools;
  /** The server's view of Raft's leader. Undefined on a client agent. */
  readonly leader?: LeaderView | undefined;
  /** Gets the calls that Envoys report in their access logs. */
  readonly traffic: TrafficMeters;
  /** Records every call, when present. */
  readonly audit?: ApiAudit | undefined;
  readonly random: Random;
  /** The token of calls that have none in `x-consul-token`. */
  readonly defaultToken: () => Secret;
}
