import { isDeepStrictEqual } from 'node:util';
import { apiPath } from '@lictor/sdk/internal';
import { SERVICES } from '../api/resources.ts';
import { WorkQueue } from '../api/work-queue.ts';
import type { ControllerContext } from '../common/context.ts';
import { meshNameOf } from '../common/names.ts';
import { Claims } from './claims.ts';
import { ENTRY_KINDS } from './kinds.ts';
import { syncedConditionOf } from './status.ts';

const CHAIN_KINDS = ENTRY_KINDS.filter(({ entryKind }) => ['service-router', 'service-splitter', 'service-resolver'].includes(entryKind));

/**
 * Gives the service of a router, splitter or resolver the ClusterIP of the Service of that name in the resource's namespace. Transparent
 * proxies otherwise learn that address only from instances, and a service that merely leads to others has none.
 */
export async function followVirtualIps(context: ControllerContext): Promise<void> {
  const { informers, servers, settings, signal } = context;
  const services = informers.of(SERVICES);
  const sources = CHAIN_KINDS.map((kind) => ({ kind, resources: informers.of(kind) }));
  await Promise.all([services.synced, ...sources.map(({ resources }) => resources.synced)]);
  const claims = new Claims();
  /** The services whose addresses must be taken back when their last resource goes. */
  const assigned = new Set<string>();

  const queue = new WorkQueue(async (name) => {
    const { holder, rivals } = claims.of(name);
    const owners = [holder ?? [], rivals].flat().filter(({ resource }) => syncedConditionOf(resource)?.status === 'True');
    // A resource that is out of sync for a while keeps its address, because its last entry is still in effect.
    if (owners.length === 0 && (holder !== undefined || !assigned.has(name))) return;
    const namespaces = new Set(owners.map(({ resource }) => resource.metadata.namespace ?? ''));
    const addresses = [...namespaces]
      .flatMap((namespace) => services.list(namespace).filter(({ metadata }) => meshNameOf(settings, namespace, metadata.name) === name))
      .flatMap(({ spec }) => (spec?.clusterIP && spec.clusterIP !== 'None' ? [spec.clusterIP] : []))
      .toSorted();
    const { value: chain } = await servers.config.discoveryChain(name, { signal });
    if (!isDeepStrictEqual(chain.ManualVirtualIPs ?? [], addresses))
      await servers.http.write('PUT', apiPath('internal', 'service-virtual-ip'), { Service: name, ManualVIPs: addresses }, { signal });
    if (addresses.length > 0) assigned.add(name);
    else assigned.delete(name);
  }, context);

  for (const { kind, resources } of sources)
    claims.follow(
      kind,
      resources,
      ({ metadata }) => metadata.name,
      (name) => queue.add(name),
    );
  services.onChange((current, previous) => {
    const { namespace = '', name = '' } = (current ?? previous)?.metadata ?? {};
    queue.add(meshNameOf(settings, namespace, name));
  });
}
