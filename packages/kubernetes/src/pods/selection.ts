import { type EndpointSlice, keyOf, type KubeObject, type Pod, type Service } from '../api/resources.ts';
import { TRUE_WORDS } from '../common/annotation-values.ts';
import { SetIndex } from '../common/set-index.ts';
import { accountOf } from './mesh-services.ts';
import { hasSelector, IGNORE_LABEL, ownAddressOf, serviceKeyOf } from './objects.ts';

type Labels = Readonly<Record<string, string>>;

/** Pods are filed under their accounts and addresses as under labels, with keys that no label can have. */
const ACCOUNT = '?account';
const ADDRESS = '?address';

/**
 * Finds the Services of a pod and the pods of a Service, in a time that does not depend on how many others there are. A Service without a selector
 * has the pods of its own namespace that its EndpointSlices list as ready.
 */
export class PodSelection {
  /** The Services of each namespace, by the keys of their selectors and then by the values. A namespace has few such sets of keys. */
  readonly #services = new Map<string, Map<string, SetIndex<Service>>>();
  readonly #podsByLabel = new SetIndex<Pod>();
  readonly #withoutSelector = new Map<string, Service>();
  readonly #slicesByService = new SetIndex<EndpointSlice>();
  readonly #slicesByAddress = new SetIndex<EndpointSlice>();

  replacePod(current: Pod | undefined, previous: Pod | undefined): void {
    const keysOf = (pod: Pod): string[] =>
      labelsOf(pod, { ...pod.metadata.labels, [ACCOUNT]: accountOf(pod), [ADDRESS]: ownAddressOf(pod) ?? '' });
    if (previous !== undefined) for (const label of keysOf(previous)) this.#podsByLabel.delete(label, previous);
    if (current !== undefined) for (const label of keysOf(current)) this.#podsByLabel.add(label, current);
  }

  replaceService(current: Service | undefined, previous: Service | undefined): void {
    if (selects(previous)) this.#update(previous, 'delete');
    if (selects(current)) this.#update(current, 'add');
    if (previous !== undefined) this.#withoutSelector.delete(keyOf(previous.metadata));
    if (isForMesh(current) && !hasSelector(current)) this.#withoutSelector.set(keyOf(current.metadata), current);
  }

  /** Returns the keys of the pods that either version of the slice lists. */
  replaceSlice(current: EndpointSlice | undefined, previous: EndpointSlice | undefined): string[] {
    const file = (slice: EndpointSlice | undefined, change: 'add' | 'delete'): string[] => {
      if (slice === undefined) return [];
      this.#slicesByService[change](serviceKeyOf(slice), slice);
      for (const address of addressesOf(slice)) this.#slicesByAddress[change](address, slice);
      return this.#podsWith(addressesOf(slice));
    };
    return [...file(previous, 'delete'), ...file(current, 'add')];
  }

  /** A Service without a selector comes with the target ports that its slices give the pod. */
  servicesOf(pod: Pod): Service[] {
    const { namespace = '', labels = {} } = pod.metadata;
    const selecting = [...(this.#services.get(namespace) ?? [])].flatMap(([keys, services]) => [...services.get(valuesOf(keys, labels))]);
    const slices = labelsOf(pod, { [ADDRESS]: ownAddressOf(pod) ?? '' }).flatMap((address) => [...this.#slicesByAddress.get(address)]);
    const listing = [...Map.groupBy(slices, serviceKeyOf)].flatMap(([key, own]) => withPortsOf(own, this.#withoutSelector.get(key)) ?? []);
    return [...selecting, ...listing];
  }

  /** Whether a Service has no selector, and its slices list no endpoint that is ready, in the mesh or outside. */
  awaitsEndpoints(service: Service): boolean {
    return this.#withoutSelector.has(keyOf(service.metadata)) && this.#addressesOf(service).length === 0;
  }

  /** Returns the keys of the pods that a Service selects. */
  podsOf(service: Service | undefined): string[] {
    if (!isForMesh(service)) return [];
    if (!hasSelector(service)) return this.#podsWith(this.#addressesOf(service));
    const sets = labelsOf(service, service.spec?.selector).map((label) => this.#podsByLabel.get(label));
    const smallest = sets.reduce((a, b) => (b.size < a.size ? b : a));
    return [...smallest].filter((pod) => sets.every((set) => set.has(pod))).map(({ metadata }) => keyOf(metadata));
  }

  /** Returns the keys of the pods whose account has the name of a Service. */
  namesakesOf(service: Service | undefined): string[] {
    if (service === undefined) return [];
    return this.#podsWith(labelsOf(service, { [ACCOUNT]: service.metadata.name }));
  }

  #addressesOf({ metadata }: Service): string[] {
    return [...this.#slicesByService.get(keyOf(metadata))].flatMap(addressesOf);
  }

  #podsWith(labels: readonly string[]): string[] {
    return labels.flatMap((label) => [...this.#podsByLabel.get(label)]).map(({ metadata }) => keyOf(metadata));
  }

  #update(service: Service, change: 'add' | 'delete'): void {
    const { namespace = '' } = service.metadata;
    const selector = service.spec?.selector ?? {};
    const keys = Object.keys(selector).sort().join();
    const byKeys = this.#services.get(namespace) ?? new Map<string, SetIndex<Service>>();
    const services = byKeys.get(keys) ?? new SetIndex<Service>();
    services[change](valuesOf(keys, selector), service);
    if (services.isEmpty) byKeys.delete(keys);
    else byKeys.set(keys, services);
    if (byKeys.size === 0) this.#services.delete(namespace);
    else this.#services.set(namespace, byKeys);
  }
}

export function selects(service: Service | undefined): service is Service {
  return isForMesh(service) && hasSelector(service);
}

function isForMesh(service: Service | undefined): service is Service {
  if (service === undefined || TRUE_WORDS.includes(service.metadata.labels?.[IGNORE_LABEL] ?? '')) return false;
  return service.spec?.type !== 'ExternalName';
}

function addressesOf(slice: EndpointSlice): string[] {
  const ready = (slice.endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
  return ready.flatMap(({ addresses: [address] }) => (address ? labelsOf(slice, { [ADDRESS]: address }) : []));
}

/** Kubernetes joins the ports of a Service and of a slice by their names, and ignores `targetPort`. */
function withPortsOf(slices: readonly EndpointSlice[], service: Service | undefined): Service | undefined {
  const listed = slices.flatMap(({ ports }) => ports ?? []);
  const ports = (service?.spec?.ports ?? []).flatMap((port) => {
    const targetPort = listed.find(({ name }) => (name ?? '') === (port.name ?? ''))?.port;
    return targetPort ? { ...port, targetPort } : [];
  });
  return service && ports.length > 0 ? { ...service, spec: { ...service.spec, ports } } : undefined;
}

function labelsOf({ metadata }: KubeObject, labels: Labels = {}): string[] {
  return Object.entries(labels).map(([key, value]) => `${metadata.namespace} ${key}=${value}`);
}

/** Labels contain neither commas nor question marks, so one stands between values and the other for a label that is missing. */
function valuesOf(keys: string, labels: Labels): string {
  return keys
    .split(',')
    .map((key) => (Object.hasOwn(labels, key) ? labels[key] : '?'))
    .join();
}
