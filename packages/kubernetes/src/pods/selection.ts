import { keyOf, type Pod, type Service } from '../api/resources.ts';
import { TRUE_WORDS } from '../common/annotation-values.ts';
import { SetIndex } from '../common/set-index.ts';
import { accountOf } from './mesh-services.ts';
import { IGNORE_LABEL } from './objects.ts';

type Labels = Readonly<Record<string, string>>;

/** Pods are filed under their accounts as under a label, with a key that no label can have. */
const ACCOUNT = '?account';

/** Finds the Services of a pod and the pods of a Service, in a time that does not depend on how many others there are. */
export class PodSelection {
  /** The Services of each namespace, by the keys of their selectors and then by the values. A namespace has few such sets of keys. */
  readonly #services = new Map<string, Map<string, SetIndex<Service>>>();
  readonly #podsByLabel = new SetIndex<Pod>();

  replacePod(current: Pod | undefined, previous: Pod | undefined): void {
    const keysOf = (pod: Pod): string[] => labelsOf(pod, { ...pod.metadata.labels, [ACCOUNT]: accountOf(pod) });
    if (previous !== undefined) for (const label of keysOf(previous)) this.#podsByLabel.delete(label, previous);
    if (current !== undefined) for (const label of keysOf(current)) this.#podsByLabel.add(label, current);
  }

  replaceService(current: Service | undefined, previous: Service | undefined): void {
    if (selects(previous)) this.#update(previous, 'delete');
    if (selects(current)) this.#update(current, 'add');
  }

  servicesOf({ metadata: { namespace = '', labels = {} } }: Pod): Service[] {
    return [...(this.#services.get(namespace) ?? [])].flatMap(([keys, services]) => [...services.get(valuesOf(keys, labels))]);
  }

  /** Returns the keys of the pods that a Service selects. */
  podsOf(service: Service | undefined): string[] {
    if (!selects(service)) return [];
    const sets = labelsOf(service, service.spec?.selector).map((label) => this.#podsByLabel.get(label));
    const smallest = sets.reduce((a, b) => (b.size < a.size ? b : a));
    return [...smallest].filter((pod) => sets.every((set) => set.has(pod))).map(({ metadata }) => keyOf(metadata));
  }

  /** Returns the keys of the pods whose account has the name of a Service. */
  namesakesOf(service: Service | undefined): string[] {
    if (service === undefined) return [];
    const labels = labelsOf(service, { [ACCOUNT]: service.metadata.name });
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
  if (service === undefined || TRUE_WORDS.includes(service.metadata.labels?.[IGNORE_LABEL] ?? '')) return false;
  return service.spec?.type !== 'ExternalName' && Object.keys(service.spec?.selector ?? {}).length > 0;
}

function labelsOf({ metadata }: Pod | Service, labels: Labels = {}): string[] {
  return Object.entries(labels).map(([key, value]) => `${metadata.namespace} ${key}=${value}`);
}

/** Labels contain neither commas nor question marks, so one stands between values and the other for a label that is missing. */
function valuesOf(keys: string, labels: Labels): string {
  return keys
    .split(',')
    .map((key) => (Object.hasOwn(labels, key) ? labels[key] : '?'))
    .join();
}
