import { type KubernetesListObject, type KubernetesObject, ListWatch, type Watch } from '@kubernetes/client-node';
import { type Backoff, backoffMs, type Clock, type Logger, messageOf, type Random, sleep } from '@lictor/base';
import type { KubeApi, Selection } from './kube-api.ts';
import { type KubeObject, keyOf, type ObjectName, type ResourceType } from './resources.ts';

const RESTART_BACKOFF: Backoff = { firstMs: 200, maxMs: 10_000 };

/** `ListWatch` demands the client's models, but reads only the name, namespace and version, which the JSON has in the same form. */
type Listed<T> = T & KubernetesObject;

/** The ports of a part that works on Kubernetes until `signal` aborts. */
export interface KubeDeps {
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

export interface InformerOptions<T> extends Selection {
  /** Cuts each object down to what its readers need, before it is kept. The result must have the name, namespace and resource version. */
  readonly trim?: (object: T) => T;
}

/** `current` is undefined after a deletion, and `previous` for a new object. The two differ in their UID when one has replaced the other. */
export type ChangeListener<T> = (current: T | undefined, previous: T | undefined, key: string) => void;

/** The objects of one type, kept current by a watch. Through an outage of the API server it keeps what it last knew. */
export class Informer<T extends KubeObject> {
  /** Resolves when the first list is complete, and rejects when the signal aborts before that. Until then an absence means nothing. */
  readonly synced: Promise<void>;
  readonly #byNamespace = new Map<string, Map<string, T>>();
  readonly #listeners = new Set<ChangeListener<T>>();

  constructor(type: ResourceType<T>, options: InformerOptions<T>, deps: KubeDeps) {
    const synced = Promise.withResolvers<void>();
    this.synced = synced.promise;
    this.synced.catch(() => undefined);
    if (deps.signal.aborted) synced.reject(deps.signal.reason);
    else {
      deps.signal.addEventListener('abort', () => synced.reject(deps.signal.reason), { once: true });
      this.#follow(type, options, deps, synced.resolve);
    }
  }

  get({ namespace = '', name }: ObjectName): T | undefined {
    return this.#byNamespace.get(namespace)?.get(name);
  }

  /** Returns the objects of one namespace, or else of all. */
  list(namespace?: string): T[] {
    if (namespace !== undefined) return [...(this.#byNamespace.get(namespace)?.values() ?? [])];
    return [...this.#byNamespace.values()].flatMap((objects) => [...objects.values()]);
  }

  /** Calls `listener` for each object that is there, and then after each change. It must return quickly, and must not throw. */
  onChange(listener: ChangeListener<T>): void {
    this.#listeners.add(listener);
    for (const object of this.list()) listener(object, undefined, keyOf(object.metadata));
  }

  #follow(type: ResourceType<T>, { trim, ...selection }: InformerOptions<T>, deps: KubeDeps, onSynced: () => void): void {
    const { kube, clock, random, logger, signal } = deps;
    const keep = (object: T): T => (trim ?? withoutManagedFields)(object);
    let failures = 0;
    const list = async (): Promise<KubernetesListObject<Listed<T>>> => {
      const { items, resourceVersion } = await kube.list(type, selection, keep);
      return { items: items as Listed<T>[], metadata: { resourceVersion } };
    };
    const watch: Watch['watch'] = async (_path, query, callback, done) => {
      if (signal.aborted) return new AbortController();
      onSynced();
      const request = await kube.watch(type, selection, String(query['resourceVersion']), {
        onEvent: (eventType, object) => {
          failures = 0;
          callback(eventType, eventType === 'ERROR' || eventType === 'BOOKMARK' ? object : keep(object));
        },
        onEnd: done,
      });
      if (signal.aborted) request.abort();
      return request;
    };
    const pause = (ms: number): Promise<void> => sleep(clock, Math.min(ms, RESTART_BACKOFF.maxMs), signal).catch(() => undefined);
    const source = new ListWatch<Listed<T>>('', { watch } as Watch, list, false, undefined, undefined, { delayFn: pause });
    const restart = async (error: unknown): Promise<void> => {
      if (signal.aborted) return;
      logger.warn('cannot follow the objects of Kubernetes', { kind: type.kind, error: messageOf(error) });
      await pause(backoffMs(RESTART_BACKOFF, ++failures, random));
      if (!signal.aborted) await source.start();
    };
    source.on('add', (object) => this.#set(object));
    source.on('update', (object) => this.#set(object));
    source.on('delete', (object) => this.#delete(object));
    source.on('error', (error: unknown) => void restart(error));
    signal.addEventListener('abort', () => void source.stop(), { once: true });
    void source.start();
  }

  #set(object: T): void {
    const { namespace = '', name } = object.metadata;
    const objects = this.#byNamespace.get(namespace) ?? new Map<string, T>();
    const previous = objects.get(name);
    this.#byNamespace.set(namespace, objects.set(name, object));
    for (const listener of this.#listeners) listener(object, previous, keyOf(object.metadata));
  }

  #delete({ metadata }: T): void {
    const { namespace = '', name } = metadata;
    const objects = this.#byNamespace.get(namespace);
    const previous = objects?.get(name);
    objects?.delete(name);
    if (objects?.size === 0) this.#byNamespace.delete(namespace);
    for (const listener of this.#listeners) listener(undefined, previous, keyOf(metadata));
  }
}

/** Lets the parts of a controller share one watch for each type and selection. */
export class Informers {
  readonly #deps: KubeDeps;
  readonly #shared = new Map<string, Map<unknown, unknown>>();

  constructor(deps: KubeDeps) {
    this.#deps = deps;
  }

  /** Readers share an informer only when they have the same `trim`, because one may need what another cuts off. */
  of<T extends KubeObject>(type: ResourceType<T>, options: InformerOptions<T> = {}): Informer<T> {
    const key = JSON.stringify([type.apiVersion, type.plural, options.namespace, options.labelSelector, options.fieldSelector]);
    const byTrim = this.#shared.get(key) ?? new Map<unknown, unknown>();
    this.#shared.set(key, byTrim);
    if (!byTrim.has(options.trim)) byTrim.set(options.trim, new Informer(type, options, this.#deps));
    return byTrim.get(options.trim) as Informer<T>;
  }
}

/** The record of who wrote which field is often half of an object, and no reconciler reads it. */
function withoutManagedFields<T extends KubeObject>(object: T): T {
  const { managedFields: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}
