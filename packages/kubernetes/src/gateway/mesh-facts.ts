import { protocolOf } from '@lictor/mesh/internal';
import type { ConfigEntry } from '@lictor/protocol/internal';
import type { Answer, QueryOptions } from '@lictor/sdk';
import { ENDPOINT_SLICES, nameOfKey, PODS, SERVICES } from '../api/resources.ts';
import type { ControllerContext } from '../common/context.ts';
import { followServers } from '../common/follow-servers.ts';
import { recordPrefixOf, textsOf } from '../common/records.ts';
import { MANUAL_SLICES, OWN_PODS, trimPod, trimService } from '../pods/objects.ts';
import { PodSelection } from '../pods/selection.ts';
import { entryKeyOf } from '../resources/entry-plan.ts';
import type { MeshFacts } from './view.ts';

const DEFAULTS_KINDS = ['service-defaults', 'proxy-defaults'] as const;

/** Follows the protocols of services, the holders of names and the pods in the mesh. Resolves when it knows them all. */
export async function followMeshFacts(clusterId: string, context: ControllerContext, onChange: () => void): Promise<MeshFacts> {
  const { servers, informers } = context;
  const selection = new PodSelection();
  const pods = informers.of(PODS, { labelSelector: OWN_PODS, trim: trimPod });
  const services = informers.of(SERVICES, { trim: trimService });
  const slices = informers.of(ENDPOINT_SLICES, { labelSelector: MANUAL_SLICES });
  slices.onChange((current, previous) => selection.replaceSlice(current, previous));
  services.onChange((current, previous) => selection.replaceService(current, previous));
  pods.onChange((current, previous) => selection.replacePod(current, previous));
  for (const informer of [services, slices, pods]) informer.onChange(onChange);

  const defaults = new Map<string, ReadonlyMap<string, ConfigEntry>>();
  const haveDefaults = DEFAULTS_KINDS.map((kind) => {
    const take = (entries: readonly ConfigEntry[]): void => {
      defaults.set(kind, new Map(entries.map((entry) => [entryKeyOf(entry), entry])));
      onChange();
    };
    return follow((query) => servers.config.list(kind, query), take, context);
  });
  let holders: ReadonlyMap<string, string> = new Map();
  const prefix = recordPrefixOf('names', clusterId);
  const takeHolders = (pairs: Parameters<typeof textsOf>[0]): void => {
    holders = new Map(textsOf(pairs, prefix));
    onChange();
  };
  const haveHolders = follow((query) => servers.kv.list(prefix, query), takeHolders, context);
  await Promise.all([pods.synced, services.synced, slices.synced, haveHolders, ...haveDefaults]);

  return {
    protocolOf: (service) => protocolOf((Kind, Name) => defaults.get(Kind)?.get(entryKeyOf({ Kind, Name })), service),
    holderOf: (service) => holders.get(service.toLowerCase()),
    podsOf: (service) => selection.podsOf(service).flatMap((key) => pods.get(nameOfKey(key)) ?? []),
    awaitsEndpoints: (service) => selection.awaitsEndpoints(service),
    servicesOf: (pod) => selection.servicesOf(pod),
  };
}

/** Gives each new answer of a blocking query to `take`, and resolves after the first. */
function follow<T>(ask: (query: QueryOptions) => Promise<Answer<T>>, take: (value: T) => void, context: ControllerContext): Promise<void> {
  const first = Promise.withResolvers<void>();
  const loop = async (): Promise<void> => {
    for await (const value of followServers('the services of the mesh', ask, context)) {
      take(value);
      first.resolve();
    }
  };
  loop().then(() => first.reject(context.signal.reason), first.reject);
  return first.promise;
}
