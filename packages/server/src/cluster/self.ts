import type { Clock } from '@lictor/base';
import type { ClusterConfig } from './config.ts';
import type { ServerDirectory } from './directory.ts';
import { memberOf, type MemberRecord } from './member-table.ts';

type Announced = 'nodeId' | 'nodeName' | 'datacenter' | 'rpcAddress' | 'network' | 'isBootstrap' | 'version' | 'grpcPort' | 'grpcTlsPort';

/** How this server describes itself in its heartbeats. */
export function selfRecord(config: Pick<ClusterConfig, Announced> & { readonly featureLevel?: number }, clock: Clock): MemberRecord {
  return {
    id: config.nodeId,
    name: config.nodeName,
    datacenter: config.datacenter,
    rpcAddress: config.rpcAddress,
    bootstrapExpect: config.network?.bootstrapExpect ?? 0,
    isBootstrap: config.isBootstrap,
    version: config.version,
    grpcPort: config.grpcPort,
    grpcTlsPort: config.grpcTlsPort,
    featureLevel: config.featureLevel ?? 0,
    clusterId: '',
    incarnation: clock.now(),
    hasLeft: false,
  };
}

/** The directory of a server without a network: it has no other members. */
export function singleServerDirectory(self: MemberRecord): ServerDirectory {
  const members = [memberOf(self, 'alive')];
  return { members: () => members, onChange: () => () => undefined, forceLeave: () => false };
}
