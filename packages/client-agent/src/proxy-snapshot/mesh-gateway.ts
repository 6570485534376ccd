import { translateCheckedInstances } from '@lictor/mesh/internal';
import type { CheckServiceNode } from '@lictor/protocol';
import type { GatewayTarget } from '@lictor/protocol/internal';
import { type EndpointsByHealth, endpointsOf, joinEndpoints, NO_ENDPOINTS } from './endpoints.ts';
import { pendingTarget, type PendingTarget, prepareTargets, readServiceTargets, settleTargets } from './gateway-targets.ts';
import { needed, type Outcome, type SnapshotReads } from './reads.ts';

/** Where a mesh gateway passes connections: to the services of its datacenter, to the mesh gateways of the others, and for peers. */
export function readPassthroughs(forPeers: readonly PendingTarget[], snapshotReads: SnapshotReads): readonly GatewayTarget[] | undefined {
  const { read, token, config, last, omissions } = snapshotReads;
  const listed = read('Catalog.ListServices', { filter: 'ServiceKind == ""' }, { token });
  if (listed.isFiltered === true)
    omissions?.add('the services that it may not read', 'service:read for them, or node:read for their nodes');
  const services = needed(listed);
  const datacenters = needed(read('Catalog.ListDatacenters', {}, { token }));
  const reads = prepareTargets(snapshotReads);
  if (services === undefined || datacenters === undefined || reads === undefined) return undefined;
  // An asterisk would make a server name match other services, or make Envoy refuse the whole listener.
  const local = Object.keys(services)
    .filter((service) => !service.includes('*'))
    .flatMap((service) => readServiceTargets(service, true, reads));
  const others = datacenters.filter((name) => name !== config.datacenter).sort();
  const remote = others.map((name) =>
    pendingTarget(`*.${name}.internal.${reads.trustDomain}`, readMeshGateways(name, reads), reads, { IsRemote: true }),
  );
  return settleTargets([...local, ...remote, ...forPeers], last?.Gateway?.Passthroughs);
}

/** The mesh gateways of a datacenter. Those of another one have their WAN addresses. */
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

/** Mesh gateways stand in for a target. They count as unhealthy while it has no healthy instance, so that failover still works. */
export function standIn(gateways: Outcome<EndpointsByHealth>, target: EndpointsByHealth): Outcome<EndpointsByHealth> {
  if (target.healthy.length > 0) return gateways;
  const { healthy, unhealthy } = gateways.value ?? NO_ENDPOINTS;
  return { value: { healthy: [], unhealthy: [...healthy, ...unhealthy] } };
}
