import { translateCheckedInstances } from '@lictor/mesh/internal';
import type { CheckServiceNode, GatewayTarget, NodeService } from '@lictor/protocol/internal';
import { type EndpointsByHealth, endpointsOf, joinEndpoints, NO_ENDPOINTS } from './endpoints.ts';
import { gatewayTarget, namedTarget, type NamedTarget, prepareTargets, readServiceTargets, resolveTargets } from './gateway-targets.ts';
import { allReady, mapReady, type Outcome, PENDING, type ReadResult, ready, readyOrThrow, type SnapshotReads } from './reads.ts';

/** A node with any other name could be taken for a wildcard, or make Envoy refuse the whole listener. */
const HOST_NAME = /^[\w-]+(\.[\w-]+)*$/;

/** Where a mesh gateway passes connections: to the services of its datacenter, to the mesh gateways of the others, and for peers. */
export function readPassthroughs(forPeers: readonly NamedTarget[], snapshotReads: SnapshotReads): ReadResult<readonly GatewayTarget[]> {
  const { read, token, config, last, omissions } = snapshotReads;
  const listed = read('Catalog.ListServices', { filter: 'ServiceKind == ""' }, { token });
  if (listed.isFiltered === true)
    omissions?.add('the services that it may not read', 'service:read for them, or node:read for their nodes');
  const answers = allReady({
    services: readyOrThrow(listed),
    datacenters: readyOrThrow(read('Catalog.ListDatacenters', {}, { token })),
    reads: prepareTargets(snapshotReads),
  });
  if (answers.state === 'pending') return PENDING;
  const { services, datacenters, reads } = answers.value;
  // An asterisk would make a server name match other services, or make Envoy refuse the whole listener.
  const local = Object.keys(services)
    .filter((service) => !service.includes('*'))
    .flatMap((service) => readServiceTargets(service, true, reads));
  const others = datacenters.filter((name) => name !== config.datacenter).sort();
  const remote = others.map((name) =>
    namedTarget(`*.${name}.internal.${reads.trustDomain}`, readMeshGateways(name, reads), reads, { IsRemote: true }),
  );
  return resolveTargets([...local, ...remote, ...forPeers], last?.Gateway?.Passthroughs);
}

/** Where a mesh gateway passes the connections of other datacenters' servers: to any healthy server, or to the one that they name. */
export function readExposedServers(gateway: NodeService, reads: SnapshotReads): ReadResult<readonly GatewayTarget[]> {
  const { read, token, config } = reads;
  if (gateway.Meta?.['consul-wan-federation'] !== '1') return ready([]);
  const target = (prefix: string, instances: readonly CheckServiceNode[]): GatewayTarget =>
    gatewayTarget(`${prefix}server.${config.datacenter}.${config.domain.replace(/\.$/, '')}`, endpointsOf(instances, 'consul'), reads);
  const answer = readyOrThrow(read('Health.ServiceNodes', { service: 'consul' }, { token, datacenter: config.datacenter }));
  return mapReady(answer, (servers) => {
    const nodes = [...Map.groupBy(servers, ({ Node }) => Node.Node)].filter(([node]) => HOST_NAME.test(node));
    return [target('', servers), ...nodes.map(([node, instances]) => target(`${node}.`, instances))];
  });
}

/** The mesh gateways of a datacenter. The gateways of another datacenter have their WAN addresses. */
export function readMeshGateways(
  datacenter: string,
  { read, token, config, omissions }: SnapshotReads,
): Outcome<EndpointsByHealth> & { readonly isRegistered: boolean } {
  const listed = read('Catalog.ListServices', { filter: 'ServiceKind == "mesh-gateway"' }, { token, datacenter });
  const names = Object.keys(listed.value ?? {});
  const answers = names.map((service) =>
    read('Health.ServiceNodes', { service, filter: 'Service.Kind == "mesh-gateway"' }, { token, datacenter }),
  );
  const missing = [listed, ...answers].find(({ value }) => value === undefined);
  if (missing !== undefined) return { value: undefined, error: missing.error, isRegistered: true };
  if (answers.some(({ isFiltered }) => isFiltered)) omissions?.add(`mesh gateways of ${datacenter}`, 'node:read for their nodes');
  const translate = (instances: readonly CheckServiceNode[]) =>
    translateCheckedInstances({ datacenter: config.datacenter, translateWanAddresses: true }, datacenter, instances);
  const byService = answers.map(({ value = [] }, at) => endpointsOf(translate(value), names[at]));
  return { value: joinEndpoints(byService), isRegistered: names.length > 0 };
}

/** The mesh gateways as the endpoints of a target. They count as unhealthy while the target has no healthy instance, so that failover still works. */
export function gatewaysFor(gateways: Outcome<EndpointsByHealth>, target: EndpointsByHealth): Outcome<EndpointsByHealth> {
  if (target.healthy.length > 0) return gateways;
  const { healthy, unhealthy } = gateways.value ?? NO_ENDPOINTS;
  return { value: { healthy: [], unhealthy: [...healthy, ...unhealthy] } };
}
