import { sleep } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { protocolOf } from '@lictor/mesh/internal';
import type { ConfigEntry } from '@lictor/protocol/internal';
import type { Answer, QueryOptions } from '@lictor/sdk';
import { ENDPOINT_SLICES, nameOfKey, PODS, SERVICES } from '../api/resources.ts';
import { WorkQueue } from '../api/work-queue.ts';
import { readClusterId } from '../common/cluster-id.ts';
import type { ControllerContext } from '../common/context.ts';
import { followServers } from '../common/follow-servers.ts';
import { publishProblems } from '../common/problems.ts';
import { recordPrefixOf, textsOf } from '../common/records.ts';
import { nameStoreOf } from '../identity/name-store.ts';
import { MANUAL_SLICES, OWN_PODS, trimPod, trimService } from '../pods/objects.ts';
import { PodSelection } from '../pods/selection.ts';
import { entryKeyOf } from '../resources/entry-plan.ts';
import { EntryWriter } from './entry-writer.ts';
import { ObjectWriter } from './object-writer.ts';
import { namespaceOf } from './objects.ts';
import { ServedKinds } from './served-kinds.ts';
import { storedProblemsOf } from './statuses.ts';
import { translate } from './translate.ts';
import type { MeshFacts, View } from './view.ts';

const DEFAULTS_KINDS = ['service-defaults', 'proxy-defaults'] as const;

/** The pause after each plan, which gathers a burst of changes into one. */
const PAUSE_MS = 100;

/**
 * The leader's task that runs the Gateways of Lictor's classes. Routes compete for hosts and listeners across namespaces, so each change
 * leads to a plan for the whole cluster, of which only the differences are written.
 */
export async function runGateways(context: ControllerContext): Promise<void> {
  const { settings, serverCaPem, clock, signal } = context;
  const clusterId = await readClusterId(context);
  const plans = new WorkQueue(plan, context);
  const replan = (): void => plans.add('gateways');
  const kinds = new ServedKinds(context, replan);
  const entries = new EntryWriter({ datacenter: settings.global.datacenter, clusterId }, context, replan);
  const objects = new ObjectWriter(kinds, context, replan);
  const slices = new SliceQueue(clock);
  const onMeshChange = (): void => {
    // The mesh changes all the time, and means nothing in a cluster without Gateways and routes.
    if (kinds.isInUse) replan();
  };
  const names = nameStoreOf(context);
  names.addUser(() => kinds.objects.Gateway.list().map((each) => names.table.meshNameOf(namespaceOf(each), each.metadata.name)));
  names.table.onChange(onMeshChange);
  const known = Promise.all([followMeshFacts(clusterId, context, onMeshChange), kinds.synced, names.loaded]);
  replan();
  await known;
  publishProblems('routes', () => storedProblemsOf(kinds.objects), clusterId, context);

  async function plan(): Promise<void> {
    // Until everything has been listed, a plan would delete the entries of what is missing.
    const [mesh] = await known;
    const view: View = {
      settings,
      serverCaPem,
      objects: kinds.objects,
      mesh,
      names: names.table,
      outcomeOf: (entry) => entries.outcomeOf(entry),
      refusalOf: (kind, name) => objects.refusalOf(kind, name),
    };
    // The API server stores times in whole seconds.
    const now = new Date(clock.now()).toISOString().replace(/\.\d+/, '');
    const wanted = await slices.run(translate(view, now), signal);
    await slices.run(entries.want(wanted.entries), signal);
    await slices.run(objects.want(wanted.writes), signal);
    await sleep(clock, PAUSE_MS, signal);
  }
}

/** Follows the protocols of services, the holders of names and the pods in the mesh. Resolves when it knows them all. */
async function followMeshFacts(clusterId: string, context: ControllerContext, onChange: () => void): Promise<MeshFacts> {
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
