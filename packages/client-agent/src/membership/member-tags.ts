import type { RuntimeConfig } from '@lictor/config/internal';
import { formatDuration } from '@lictor/protocol/internal';

/** This agent's Serf tags in the LAN or the WAN pool, as in Consul. `buildTag` has the form `1.21.0dev:`. */
export function memberTags(config: RuntimeConfig, wan: boolean, buildTag: string): Readonly<Record<string, string>> {
  const common = {
    build: buildTag,
    dc: config.datacenter,
    id: config.nodeId,
    segment: '',
    vsn: '2',
    vsn_min: '2',
    vsn_max: '3',
  };
  const { advertisedReconnectTimeoutMs: reconnectMs } = config.gossip;
  if (!config.server) return { ...common, role: 'node', ...(reconnectMs !== undefined && { rc_tm: formatDuration(reconnectMs) }) };
  return {
    ...common,
    role: 'consul',
    acls: config.aclEnabled ? '1' : '0',
    port: String(config.ports.server),
    raft_vsn: '3',
    ft_fs: '1',
    ft_si: '1',
    ...(config.serverSettings.isReadReplica && { nonvoter: '1', read_replica: '1' }),
    ...(config.bootstrap && { bootstrap: '1' }),
    ...(config.bootstrapExpect > 0 && { expect: String(config.bootstrapExpect) }),
    ...(config.ports.grpc > 0 && { grpc_port: String(config.ports.grpc) }),
    ...(config.ports.grpcTls > 0 && { grpc_tls_port: String(config.ports.grpcTls) }),
    ...(!wan && { wan_join_port: String(config.ports.serfWan) }),
  };
}

/** The member's name in a pool. In the WAN pool it contains the datacenter, because several datacenters may have the same node name. */
export function memberName({ nodeName, datacenter }: Pick<RuntimeConfig, 'nodeName' | 'datacenter'>, wan: boolean): string {
  return wan ? `${nodeName}.${datacenter}` : nodeName;
}
