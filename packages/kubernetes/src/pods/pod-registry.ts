import { coalesce, messageOf, sleep, type Steps } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import type { Informer } from '../api/informer.ts';
import { type EndpointSlice, keyOf, type KubeNode, nameOfKey, type Pod, PODS, type Service, SERVICES } from '../api/resources.ts';
import type { ControllerContext } from '../common/context.ts';
import { catalogNodeOf, GROUP } from '../common/names.ts';
import { originalOf } from '../common/pod-copies.ts';
import type { ObjectProblem } from '../common/problems.ts';
import { SetIndex } from '../common/set-index.ts';
import { NameRegistry } from '../identity/name-registry.ts';
import { nameStoreOf } from '../identity/name-store.ts';
import type { LocalName } from '../identity/name-table.ts';
import { CatalogWriter, type MeshPods } from './catalog-writer.ts';
import { fingerprintOf } from './instances.ts';
import { accountOf } from './mesh-services.ts';
import type { MeshPod } from './node-changes.ts';
import { byAge, isNodeReady, latestOwner, localityOf, ownAddressOf, serviceKeyOf } from './objects.ts';
import { NO_PLAN, planPod, type PodPlan } from './pod-plan.ts';
import { portProtocolsOf } from './protocols.ts';
import { PodSelection, selects } from './selection.ts';
import { type AddressSource, virtualIpsOf } from './virtual-ips.ts';

export interface PodSources {
  readonly pods: Informer<Pod>;
  readonly services: Informer<Service>;
  readonly slices: Informer<EndpointSlice>;
  readonly managedSlices: Informer<EndpointSlice>;
  readonly nodes: Informer<KubeNode>;
  readonly clusterId: string;
  /** Resolves when the auth method exists. It is undefined without ACLs. */
  readonly authMethod: Promise<void> | undefined;
}

/** When a Service turns to other pods, the former ones stay for this long, so that its callers are never left without any. */
const SWITCH_OVERLAP_MS = 1000;

const PARTLY_MESHED =
  'Some pods of this Service have no sidecar. Callers in the mesh reach those only while a ServiceDefaults sets mutualTLSMode to "permissive".';

type PlannedPod = MeshPod & Pick<PodPlan, 'virtualIps' | 'protocols' | 'problems'>;

/** Keeps the plan of each pod current, and passes its parts on to the registry of names, the catalog, the virtual IPs and the protocols. */
export class PodRegistry implements MeshPods {
  readonly #sources: PodSources;
  readonly #context: ControllerContext;
  readonly #names: NameRegistry;
  readonly #catalog: CatalogWriter;
  readonly #addresses: AddressSource;
  readonly #slices: SliceQueue;
  readonly #selection = new PodSelection();
  readonly #plannedPods = new Map<string, PlannedPod>();
  readonly #byNode = new SetIndex<PlannedPod>();
  readonly #byAddress = new SetIndex<PlannedPod>();
  /** By the key of their Service, the slices with a ready pod outside the mesh. */
  readonly #slicesWithPlainPods = new SetIndex<string>();
  /** The keys of the pods whose plans may be out of date. */
  readonly #stale = new Set<string>();
  #planSoon = (): void => undefined;

  constructor(sources: PodSources, context: ControllerContext) {
    const { clusterId, authMethod } = sources;
    this.#sources = sources;
    this.#context = context;
    this.#names = new NameRegistry({ clusterId, authMethod, onClaimChange: (key) => this.#touch(key) }, context);
    this.#catalog = new CatalogWriter(this, clusterId, context);
    this.#addresses = virtualIpsOf(context).addSource();
    this.#slices = new SliceQueue(context.clock);
  }

  /** Resolves when all pods are planned, and the writing has begun. */
  async start(): Promise<void> {
    const { pods, services, slices, managedSlices, nodes } = this.#sources;
    const { signal } = this.#context;
    const store = nameStoreOf(this.#context);
    let isPlanned = false;
    store.addUser(() => (isPlanned ? this.#names.names() : undefined));
    services.onChange((current, previous) => this.#onService(current, previous));
    slices.onChange((current, previous) => this.#selection.replaceSlice(current, previous).forEach((key) => this.#touch(key)));
    nodes.onChange((current, previous, name) => this.#onNode(current, previous, name));
    pods.onChange((_current, _previous, key) => this.#touch(key));
    await Promise.all([pods.synced, services.synced, slices.synced, managedSlices.synced, nodes.synced, store.loaded, this.#names.start()]);
    managedSlices.onChange((current, previous, key) => this.#onManagedSlice(current, previous, key));
    store.table.onChange((changed, meshName) => changed.name !== meshName && this.#touchCallersOf(changed));
    // Of two namespaces that want a name without a record, the one with the oldest pod gets it.
    this.#stale.clear();
    for (const { metadata } of pods.list().sort(byAge)) this.#stale.add(keyOf(metadata));
    await this.#slices.run(this.#planStale(), signal);
    isPlanned = true;
    this.#planSoon = coalesce(() => this.#slices.runNow(this.#planStale(), signal).catch(() => undefined));
    this.#planSoon();
    this.#catalog.start();
    this.#addresses.complete();
  }

  nodes(): Iterable<string> {
    return this.#byNode.keys();
  }

  *problems(): Iterable<ObjectProblem> {
    for (const { pod, problems } of this.#plannedPods.values())
      for (const { message } of problems) yield { kind: PODS.kind, metadata: pod.metadata, message };
  }

  podsOn(node: string): MeshPod[] {
    return [...this.#byNode.get(node)].filter((planned) => this.#belongsInCatalog(planned)).sort((a, b) => byAge(a.pod, b.pod));
  }

  onRegistered({ metadata }: Pod): void {
    for (const { name } of this.#plannedPods.get(keyOf(metadata))?.virtualIps ?? []) this.#addresses.touch(name);
  }

  #belongsInCatalog({ pod, wanted }: PlannedPod): boolean {
    if (wanted?.length === 0 || !isNodeReady(this.#nodeOf(pod))) return false;
    const rivals = this.#byAddress.get(ownAddressOf(pod) ?? '');
    return rivals.size < 2 || latestOwner([...rivals].map((rival) => rival.pod)) === pod;
  }

  #nodeOf({ spec }: Pod): KubeNode | undefined {
    return this.#sources.nodes.get({ name: spec?.nodeName ?? '' });
  }

  #onService(current: Service | undefined, previous: Service | undefined): void {
    this.#selection.replaceService(current, previous);
    const selected = new Set(this.#selection.podsOf(current));
    const others = [...this.#selection.podsOf(previous), ...this.#selection.namesakesOf(current ?? previous)].filter(
      (key) => !selected.has(key),
    );
    for (const key of selected) this.#touch(key);
    const touchOthers = (): void => others.forEach((key) => this.#touch(key));
    if (previous === undefined || selected.size === 0 || others.length === 0) touchOthers();
    else void sleep(this.#context.clock, SWITCH_OVERLAP_MS, this.#context.signal).then(touchOthers, () => undefined);
  }

  #onManagedSlice(current: EndpointSlice | undefined, previous: EndpointSlice | undefined, key: string): void {
    const { pods, services } = this.#sources;
    const service = serviceKeyOf((current ?? previous)!);
    const hasPlainPod = current?.endpoints?.some(({ targetRef }) => !pods.get({ ...nameOfKey(key), name: targetRef?.name ?? '' }));
    const before = this.#slicesWithPlainPods.get(service).size;
    this.#slicesWithPlainPods[hasPlainPod ? 'add' : 'delete'](service, key);
    if (before === this.#slicesWithPlainPods.get(service).size) return;
    for (const pod of this.#selection.podsOf(services.get(nameOfKey(service)))) this.#touch(pod);
  }

  #onNode(current: KubeNode | undefined, previous: KubeNode | undefined, name: string): void {
    const node = catalogNodeOf(name);
    if (isNodeReady(current) !== isNodeReady(previous)) this.#catalog.touch(node);
    if (JSON.stringify(localityOf(current)) === JSON.stringify(localityOf(previous))) return;
    for (const { pod } of this.#byNode.get(node)) this.#touch(keyOf(pod.metadata));
  }

  #touchCallersOf({ namespace, name }: LocalName): void {
    for (const { metadata } of this.#sources.pods.list(namespace))
      if (metadata.annotations?.[`${GROUP}/connect-service-upstreams`]?.includes(name)) this.#touch(keyOf(metadata));
  }

  #touch(key: string): void {
    this.#stale.add(key);
    this.#planSoon();
  }

  *#planStale(): Steps {
    for (const key of this.#stale) {
      this.#stale.delete(key);
      try {
        this.#plan(key);
      } catch (error) {
        this.#context.logger.error('cannot plan a pod', { pod: key, error: messageOf(error) });
      }
      yield;
    }
  }

  #plan(key: string): void {
    const pod = this.#sources.pods.get(nameOfKey(key));
    const { claims, needed, instances, virtualIps, protocols, problems } = pod === undefined ? NO_PLAN : this.#planOf(pod);
    for (const { namespace, name } of claims) nameStoreOf(this.#context).table.hold(namespace, name);
    this.#names.setClaims(key, claims);
    const previous = this.#plannedPods.get(key);
    this.#selection.replacePod(pod, previous?.pod);
    this.#addresses.replace(virtualIps, previous?.virtualIps ?? []);
    portProtocolsOf(this.#context).replace(protocols, previous?.protocols ?? []);
    if (previous !== undefined) this.#index(previous, 'delete');
    if (pod === undefined) return void this.#plannedPods.delete(key);
    const isSettled = instances.length === 0 || needed.every((claim) => this.#names.isGranted(claim));
    const wanted = isSettled ? instances.map((instance) => ({ instance, fingerprint: fingerprintOf(instance) })) : undefined;
    const planned = { pod, wanted, virtualIps, protocols, problems };
    this.#plannedPods.set(key, planned);
    this.#index(planned, 'add');
  }

  #planOf(pod: Pod): PodPlan {
    const { settings, events } = this.#context;
    const namesake = this.#sources.services.get({ namespace: pod.metadata.namespace, name: accountOf(pod) });
    const services = this.#selection.servicesOf(originalOf(pod) ?? pod);
    const partlyMeshed = services.filter(({ metadata }) => this.#slicesWithPlainPods.get(keyOf(metadata)).size > 0);
    for (const service of partlyMeshed) events.warn(SERVICES, service, 'PartlyMeshed', PARTLY_MESHED);
    const plan = planPod(pod, {
      namesake: accountOf(pod) !== 'default' && selects(namesake) ? namesake : undefined,
      services,
      partlyMeshed,
      node: this.#nodeOf(pod),
      names: nameStoreOf(this.#context).table,
      holderOf: (name) => this.#names.holderOf(name),
      clusterId: this.#sources.clusterId,
      settings,
    });
    for (const { reason, message } of plan.problems) events.warn(PODS, pod, reason, message);
    return plan;
  }

  /** Adds a pod to the indexes by node and address, or removes it, and queues the affected nodes. */
  #index(planned: PlannedPod, change: 'add' | 'delete'): void {
    const { pod } = planned;
    if (!pod.status?.podIP) return;
    const nodeOf = ({ pod: { spec } }: PlannedPod): string => catalogNodeOf(spec?.nodeName ?? '');
    const address = ownAddressOf(pod);
    this.#byNode[change](nodeOf(planned), planned);
    if (address !== undefined) this.#byAddress[change](address, planned);
    for (const affected of [planned, ...this.#byAddress.get(address ?? '')]) this.#catalog.touch(nodeOf(affected));
  }
}
