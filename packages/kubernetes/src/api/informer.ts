import { type Backoff, backoffMs, type Clock, type Logger, messageOf, type Random, sleep } from '@lictor/base';
import { type KubeApi, KubeError, type ObjectList, requestedPauseMs, type Selection } from './kube-api.ts';
import type { PartMetrics } from './metrics.ts';
import { type KubeObject, keyOf, type ObjectName, type ResourceType } from './resources.ts';

const RESTART_BACKOFF: Backoff = { firstMs: 200, maxMs: 10_000 };

/** The ports of a part that works on Kubernetes until `signal` aborts. */
export interface KubeDeps {
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  /** Where queues and informers count their work. Default: nowhere. */
  readonly metrics?: PartMetrics;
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
      void this.#follow(type, options, deps, synced.resolve);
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

  /** A watch goes on from the last version that it has seen. The objects are listed again only when the API server refuses that. */
  async #follow(type: ResourceType<T>, { trim, ...selection }: InformerOptions<T>, deps: KubeDeps, onSynced: () => void): Promise<void> {
    const { kube, clock, random, logger, signal } = deps;
    const keep = (object: T): T => (trim ?? withoutManagedFields)(object);
    let version: string | undefined;
    let failures = 0;
    const onEvent = (eventType: string, object: T): void => {
      if (eventType === 'DELETED') this.#delete(object);
      else if (eventType !== 'BOOKMARK') this.#set(keep(object));
      version = object.metadata.resourceVersion;
      failures = 0;
    };
    while (!signal.aborted) {
      const startedMs = clock.monotonic();
      let pauseMs = 0;
      try {
        version ??= this.#replaceAll(await kube.list(type, selection, keep));
        if (signal.aborted) return;
        onSynced();
        await watchToEnd((onEnd) => kube.watch(type, selection, version ?? '', { onEvent, onEnd }), signal);
        if (clock.monotonic() - startedMs >= RESTART_BACKOFF.maxMs) failures = 0;
      } catch (error) {
        if (signal.aborted) return;
        const status = error instanceof KubeError ? error.statusCode : undefined;
        if (status !== undefined && status !== 429) version = undefined;
        // The status 410 only says that the version has left the cache of the API server.
        logger[status === 410 ? 'info' : 'warn']('cannot follow the objects of Kubernetes', { kind: type.kind, error: messageOf(error) });
        if (deps.metrics !== undefined && status !== 410) deps.metrics.watchFailures++;
        pauseMs = requestedPauseMs(error);
      }
      await sleep(clock, Math.max(pauseMs, backoffMs(RESTART_BACKOFF, ++failures, random)), signal).catch(() => undefined);
    }
  }

  /** @returns the version of the list */
  #replaceAll({ items, resourceVersion }: ObjectList<T>): string {
    const listed = new Set(items.map(({ metadata }) => keyOf(metadata)));
    for (const object of this.list()) if (!listed.has(keyOf(object.metadata))) this.#delete(object);
    for (const object of items)
      if (this.get(object.metadata)?.metadata.resourceVersion !== object.metadata.resourceVersion) this.#set(object);
    return resourceVersion;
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
    if (previous === undefined) return;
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

/** Resolves when the API server has ended a watch in good order, and rejects with any other reason for its end. */
async function watchToEnd(start: (onEnd: (error: unknown) => void) => Promise<AbortController>, signal: AbortSignal): Promise<void> {
  const ended = Promise.withResolvers<unknown>();
  const request = await start(ended.resolve);
  const abort = (): void => request.abort();
  if (signal.aborted) abort();
  signal.addEventListener('abort', abort);
  const error = await ended.promise;
  signal.removeEventListener('abort', abort);
  if (error !== null) throw error;
}

/** The record of who wrote which field is often half of an object, and no reconciler reads it. */
function withoutManagedFields<T extends KubeObject>(object: T): T {
  const { managedFields: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}
