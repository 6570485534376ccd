import { SERVICES } from '../api/resources.ts';
import type { ControllerContext } from '../common/context.ts';
import { nameStoreOf } from '../identity/name-store.ts';
import type { VirtualIp } from '../pods/virtual-ip-index.ts';
import { clusterIpOf } from '../pods/mesh-services.ts';
import { virtualIpsOf } from '../pods/virtual-ips.ts';
import { Claims } from './claims.ts';
import { ENTRY_KINDS } from './kinds.ts';
import { holdEntryName } from './service-names.ts';
import { syncedConditionOf } from './status.ts';

const CHAIN_KINDS = ENTRY_KINDS.filter(({ entryKind }) => ['service-router', 'service-splitter', 'service-resolver'].includes(entryKind));

/**
 * Gives the service of a router, splitter or resolver the ClusterIP of the Service of that name in the resource's namespace. Transparent
 * proxies otherwise learn that address only from instances, and a service that merely leads to others has none.
 */
export async function followVirtualIps(context: ControllerContext): Promise<void> {
  const { informers } = context;
  const { table: names, loaded } = nameStoreOf(context);
  const addresses = virtualIpsOf(context).addSource();
  const services = informers.of(SERVICES);
  const sources = CHAIN_KINDS.map((kind) => ({ kind, resources: informers.of(kind) }));
  await Promise.all([loaded, services.synced, ...sources.map(({ resources }) => resources.synced)]);
  const claims = new Claims();
  const offered = new Map<string, readonly VirtualIp[]>();

  const update = (name: string): void => {
    const { holder, duplicates } = claims.of(name);
    // The holder keeps its address while it is out of sync, because its last entry is still in effect.
    const owners = [holder ?? [], duplicates.filter(({ resource }) => syncedConditionOf(resource)?.status === 'True')].flat();
    const offers = [...new Set(owners.map(({ resource }) => resource.metadata.namespace ?? ''))]
      .flatMap((namespace) => services.list(namespace).filter(({ metadata }) => names.meshNameOf(namespace, metadata.name) === name))
      .flatMap((service) => clusterIpOf(service) ?? [])
      .map((address) => ({ name, address, isNamesake: true }));
    addresses.replace(offers, offered.get(name) ?? []);
    if (offers.length === 0) return void offered.delete(name);
    offered.set(name, offers);
    // The service can have addresses only after its entry is written, which changes the resource's status.
    addresses.touch(name);
  };

  for (const { kind, resources } of sources) claims.follow(kind, resources, (resource) => holdEntryName(kind, resource, names), update);
  services.onChange((current, previous) => {
    const { namespace = '', name = '' } = (current ?? previous)?.metadata ?? {};
    update(names.meshNameOf(namespace, name));
  });
  addresses.complete();
}
