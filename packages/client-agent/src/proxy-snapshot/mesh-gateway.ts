import type { CheckServiceNode, GatewayTarget, MeshEndpoint } from '@lictor/protocol';
import { translateCheckedInstances } from '../addresses/translate-results.ts';
import { endpointsOf } from './endpoints.ts';
import { pendingTarget, type PendingTarget, prepareTargets, readServiceTargets, settleTargets } from './gateway-targets.ts';
import { needed, type Outcome, type SnapshotReads } from './reads.ts';

/** Where a mesh gateway passes connections: to the services of its datacenter, to the mesh gateways of the others, and for peers. */
export function readPassthroughs(forPeers: readonly PendingTarget[], snapshotReads: SnapshotReads): readonly GatewayTarget[] | undefined {
  const { read, token, config, last } = snapshotReads;
  const services = needed(read('Catalog.ListServices', { filter: 'ServiceKind == ""' }, { token }));
  const datacenters = needed(read('Catalog.ListDatacenters', {}, { token }));
  const reads = prepareTargets(snapshotReads);
  if (services === undefined || datacenters === undefined || reads === undefined) return undefined;
  const local = Object.keys(services).flatMap((service) => readServiceTargets(service, true, reads));
  const others = datacenters.filter((name) => name !== config.datacenter).sort();
  const remote = others.map((name) =>
    pendingTarget(`*.${name}.internal.${reads.trustDomain}`, readMeshGateways(name, reads), { IsRemote: true }),
  );
  return settleTargets([...local, ...remote, ...forPeers], last?.Gateway?.Passthroughs);
}

/** The healthy mesh gateways of a datacenter. Those of another one have their WAN addresses. */
export function readMeshGateways(
  datacenter: string,
  { read, token, config }: SnapshotReads,
): Outcome<readonly MeshEndpoint[]> & { readonly isRegistered: boolean } {
  const listed = read('Catalog.ListServices', { filter: 'ServiceKind == "mesh-gateway"' }, { token, datacenter });
  const names = Object.keys(listed.value ?? {});
  const answers = names.map((service) =>
    read('Health.ServiceNodes', { service, filter: 'Service.Kind == "mesh-gateway"' }, { token, datacenter }),
  );
  const missing = [listed, ...answers].find(({ value }) => value === undefined);
  if (missing !== undefined) return { value: undefined, error: missing.error, isRegistered: true };
  const translate = (instances: readonly CheckServiceNode[]) =>
    translateCheckedInstances({ datacenter: config.datacenter, translateWanAddresses: true }, datacenter, instances);
  return { value: answers.flatMap(({ value = [] }, at) => endpointsOf(translate(value), names[at])), isRegistered: names.length > 0 };
}
