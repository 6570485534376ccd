import type { CheckServiceNode, NodeService } from '@lictor/protocol';
import type { GatewayTarget } from '@lictor/protocol/internal';
import { endpointsOf } from './endpoints.ts';
import { gatewayTarget } from './gateway-targets.ts';
import { needed, type SnapshotReads } from './reads.ts';

/** Other names could be taken for a wildcard, or make Envoy refuse the whole listener. */
const HOST_NAME = /^[\w-]+(\.[\w-]+)*$/;

/** Where a mesh gateway passes the connections of other datacenters' servers: to any healthy server, or to the one that they name. */
export function readExposedServers(gateway: NodeService, reads: SnapshotReads): readonly GatewayTarget[] | undefined {
  const { read, token, config } = reads;
  if (gateway.Meta?.['consul-wan-federation'] !== '1') return [];
  const servers = needed(read('Health.ServiceNodes', { service: 'consul' }, { token, datacenter: config.datacenter }));
  if (servers === undefined) return undefined;
  const target = (prefix: string, instances: readonly CheckServiceNode[]): GatewayTarget =>
    gatewayTarget(`${prefix}server.${config.datacenter}.${config.domain.replace(/\.$/, '')}`, endpointsOf(instances, 'consul'), reads);
  const nodes = [...Map.groupBy(servers, ({ Node }) => Node.Node)].filter(([node]) => HOST_NAME.test(node));
  return [target('', servers), ...nodes.map(([node, instances]) => target(`${node}.`, instances))];
}
