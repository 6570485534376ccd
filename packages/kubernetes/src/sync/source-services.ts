import { coalesce } from '@lictor/base';
import { foldName } from '@lictor/protocol/internal';
import type { Informer } from '../api/informer.ts';
import { ENDPOINT_SLICES, type EndpointSlice, keyOf, type KubeNode, NODES, type Service, SERVICES } from '../api/resources.ts';
import type { ControllerContext } from '../common/context.ts';
import { SetIndex } from '../common/set-index.ts';
import { serviceKeyOf } from '../pods/objects.ts';
import { type CopyOptions, parseService } from './annotations.ts';
import type { SourceService } from './copies.ts';
import { targetsOf } from './targets.ts';

interface Copied {
  readonly service: Service;
  readonly options: CopyOptions;
}

/** The Services that are copied, by their names in the catalog. Those names are in small letters here, because the catalog ignores case. */
export class SourceServices {
  /** Resolves when all objects are known. Until then an absence means nothing. */
  readonly synced: Promise<unknown>;
  readonly #context: ControllerContext;
  readonly #onChange: (name: string) => void;
  readonly #nodes: Informer<KubeNode>;
  readonly #copiedByKey = new Map<string, Copied>();
  readonly #copiedByName = new SetIndex<Copied>();
  readonly #slicesByKey = new SetIndex<EndpointSlice>();

  /** `onChange` gets each name whose instances may have changed. */
  constructor(context: ControllerContext, onChange: (name: string) => void) {
    const { informers } = context;
    const [services, slices] = [informers.of(SERVICES), informers.of(ENDPOINT_SLICES)];
    this.#context = context;
    this.#onChange = onChange;
    this.#nodes = informers.of(NODES, { trim: onlyAddresses });
    services.onChange((current, _, key) => this.#setService(key, current));
    slices.onChange((current, previous) => this.#setSlice(current, previous));
    const touchNodePorts = coalesce(() => {
      for (const copied of this.#copiedByKey.values()) if (copied.service.spec?.type === 'NodePort') onChange(nameOf(copied));
    });
    this.#nodes.onChange((current, previous) => {
      if (JSON.stringify(current?.status) !== JSON.stringify(previous?.status)) touchNodePorts();
    });
    this.synced = Promise.all([services.synced, slices.synced, this.#nodes.synced]);
  }

  names(): Iterable<string> {
    return this.#copiedByName.keys();
  }

  has(name: string): boolean {
    return this.#copiedByName.get(name).size > 0;
  }

  /** The order of Services and slices is fixed, so that the same one always wins an address that two of them have. */
  named(name: string): (SourceService & Copied)[] {
    const { nodePortSyncType } = this.#context.settings.syncCatalog;
    const nodeNamed = (nodeName: string): KubeNode | undefined => this.#nodes.get({ name: nodeName });
    return sortedByKey(this.#copiedByName.get(name), ({ service }) => service).map(({ service, options }) => {
      const slices = sortedByKey(this.#slicesByKey.get(keyOf(service.metadata)), (slice) => slice);
      const targets = targetsOf({ service, slices, nodeNamed }, options.port, nodePortSyncType);
      return { service, namespace: service.metadata.namespace ?? '', options, targets };
    });
  }

  #setService(key: string, service: Service | undefined): void {
    const before = this.#copiedByKey.get(key);
    if (before !== undefined) {
      this.#copiedByKey.delete(key);
      this.#copiedByName.delete(nameOf(before), before);
      this.#onChange(nameOf(before));
    }
    if (service === undefined) return;
    const { options, problems } = parseService(service, this.#context.settings);
    for (const problem of problems) this.#context.events.warn(SERVICES, service, 'InvalidAnnotation', problem);
    if (options === undefined) return;
    const copied = { service, options };
    this.#copiedByKey.set(key, copied);
    this.#copiedByName.add(nameOf(copied), copied);
    this.#onChange(nameOf(copied));
  }

  #setSlice(current: EndpointSlice | undefined, previous: EndpointSlice | undefined): void {
    if (previous !== undefined) this.#slicesByKey.delete(serviceKeyOf(previous), previous);
    if (current !== undefined) this.#slicesByKey.add(serviceKeyOf(current), current);
    for (const slice of [previous, current]) {
      const copied = slice && this.#copiedByKey.get(serviceKeyOf(slice));
      if (copied !== undefined) this.#onChange(nameOf(copied));
    }
  }
}

function nameOf({ options }: Copied): string {
  return foldName(options.name);
}

function sortedByKey<T>(items: Iterable<T>, objectOf: (item: T) => Service | EndpointSlice): T[] {
  return [...items].sort((a, b) => (keyOf(objectOf(a).metadata) < keyOf(objectOf(b).metadata) ? -1 : 1));
}

function onlyAddresses({ metadata: { name, resourceVersion = '' }, status }: KubeNode): KubeNode {
  return { metadata: { name, resourceVersion }, status: { addresses: status?.addresses ?? [] } };
}
