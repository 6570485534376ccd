import { Buffer } from 'node:buffer';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, request, type RequestOptions } from 'node:https';
import { KubeConfig, Watch } from '@kubernetes/client-node';
import { isObject } from '@lictor/base';
import { readAnswer } from '@lictor/base/system';
import { isNotFound, type KubeApi, KubeError, type ObjectList, type Selection, type WatchEvents } from './kube-api.ts';
import type { KubeObject, ObjectName, ResourceType } from './resources.ts';

/** The name under which the API server records the fields that Lictor has written. */
const FIELD_MANAGER = 'lictor';
/** Parsing a page of this many pods takes a few milliseconds. */
const PAGE_SIZE = 100;
/** A whole page of objects of the largest size that etcd stores fits into this. */
const MAX_ANSWER_BYTES = 256 * 1024 * 1024;
const IDLE_TIMEOUT_MS = 30_000;
const MAX_CONNECTIONS = 16;

interface Page<T> {
  readonly items: readonly T[];
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
}

/**
 * Connects with a kubeconfig file, or else with the service account of this pod.
 * @throws Error when there is neither
 */
export function connectToKubernetes(kubeconfig: string, env: Readonly<Record<string, string | undefined>>): KubeApi {
  const config = new KubeConfig();
  if (kubeconfig !== '') config.loadFromFile(kubeconfig);
  else if (env['KUBERNETES_SERVICE_HOST']) config.loadFromCluster();
  else throw new Error('this process is not in a pod: name a cluster with -kubeconfig');
  return new KubeClient(config);
}

/**
 * The official client supplies the credentials and the watches. Its generated calls are not used, because they open a connection for each
 * request and drop the fields that their models lack.
 */
class KubeClient implements KubeApi {
  readonly #config: KubeConfig;
  readonly #server: string;
  readonly #connections: Agent | undefined;

  constructor(config: KubeConfig) {
    const cluster = config.getCurrentCluster();
    if (cluster === null) throw new Error('the kubeconfig has no current cluster');
    this.#config = config;
    this.#server = cluster.server;
    // The official client's own agent knows the way through a kubeconfig's proxy.
    this.#connections = cluster.proxyUrl ? undefined : new Agent({ keepAlive: true, maxSockets: MAX_CONNECTIONS });
  }

  async serves(type: ResourceType): Promise<boolean> {
    const group = await this.#send<{ resources: readonly { name: string }[] }>('GET', groupPath(type)).catch(ignoreNotFound);
    return group?.resources.some(({ name }) => name === type.plural) ?? false;
  }

  get<T extends KubeObject>(type: ResourceType<T>, name: ObjectName): Promise<T | undefined> {
    return this.#send<T>('GET', objectPath(type, name)).catch(ignoreNotFound);
  }

  async list<T extends KubeObject>(
    type: ResourceType<T>,
    selection: Selection = {},
    map = (object: T): T => object,
  ): Promise<ObjectList<T>> {
    const { namespace, ...selectors } = selection;
    const { apiVersion, kind } = type;
    const items: T[] = [];
    const query = new URLSearchParams({ ...selectors, limit: String(PAGE_SIZE) });
    for (;;) {
      const page = await this.#send<Page<T>>('GET', `${collectionPath(type, namespace)}?${query.toString()}`);
      // The items of a list of built-in objects do not state their type, unlike those of a watch.
      for (const item of page.items) items.push(map({ apiVersion, kind, ...item }));
      if (!page.metadata.continue) return { items, resourceVersion: page.metadata.resourceVersion };
      query.set('continue', page.metadata.continue);
    }
  }

  watch<T extends KubeObject>(
    type: ResourceType<T>,
    { namespace, ...selectors }: Selection,
    resourceVersion: string,
    events: WatchEvents<T>,
  ): Promise<AbortController> {
    return new Watch(this.#config).watch(
      collectionPath(type, namespace),
      { ...selectors, resourceVersion, allowWatchBookmarks: true },
      (eventType, object: T) => events.onEvent(eventType, object),
      (error: unknown) => events.onEnd(error),
    );
  }

  create<T extends KubeObject>(type: ResourceType<T>, object: T): Promise<T> {
    return this.#send('POST', `${collectionPath(type, object.metadata.namespace)}?fieldManager=${FIELD_MANAGER}`, typed(type, object));
  }

  replace<T extends KubeObject>(type: ResourceType<T>, object: T): Promise<T> {
    return this.#send('PUT', `${objectPath(type, object.metadata)}?fieldManager=${FIELD_MANAGER}`, typed(type, object));
  }

  patch<T extends KubeObject>(type: ResourceType<T>, name: ObjectName, patch: object, subresource?: 'status'): Promise<T> {
    const path = objectPath(type, name) + (subresource === undefined ? '' : `/${subresource}`);
    return this.#send('PATCH', `${path}?fieldManager=${FIELD_MANAGER}`, patch, 'application/merge-patch+json');
  }

  apply<T extends KubeObject>(type: ResourceType<T>, object: T): Promise<T> {
    const path = `${objectPath(type, object.metadata)}?fieldManager=${FIELD_MANAGER}&force=true`;
    return this.#send('PATCH', path, typed(type, object), 'application/apply-patch+yaml');
  }

  async delete(type: ResourceType, name: ObjectName, resourceVersion?: string): Promise<void> {
    const options = { propagationPolicy: 'Background', preconditions: { resourceVersion } };
    await this.#send('DELETE', objectPath(type, name), options).catch(ignoreNotFound);
  }

  close(): void {
    this.#connections?.destroy();
  }

  async #send<Answer>(method: string, path: string, body?: object, contentType = 'application/json'): Promise<Answer> {
    const sent = body === undefined ? '' : JSON.stringify(body);
    // Node does not state the length of the body of a DELETE by itself.
    const headers = { accept: 'application/json', 'content-type': contentType, 'content-length': Buffer.byteLength(sent) };
    const options: RequestOptions = { method, headers };
    await this.#config.applyToHTTPSOptions(options);
    const outgoing = request(this.#server + path, { ...options, agent: this.#connections ?? options.agent, timeout: IDLE_TIMEOUT_MS });
    outgoing.on('timeout', () => outgoing.destroy(new Error(`the API server has sent nothing for ${IDLE_TIMEOUT_MS / 1000} s`)));
    // An error after the head of the answer also fails the reading of its body, which reports it.
    outgoing.on('error', () => undefined);
    outgoing.end(sent);
    const [response] = (await once(outgoing, 'response')) as [IncomingMessage];
    const text = (await readAnswer(response, MAX_ANSWER_BYTES)).toString();
    const { statusCode = 0 } = response;
    if (statusCode >= 300)
      throw new KubeError(statusCode, explanationOf(text) ?? `the API server answered ${method} ${path} with ${statusCode}`);
    return JSON.parse(text) as Answer;
  }
}

function groupPath({ apiVersion }: ResourceType): string {
  return `/${apiVersion.includes('/') ? 'apis' : 'api'}/${apiVersion}`;
}

function collectionPath(type: ResourceType, namespace: string | undefined): string {
  return `${groupPath(type)}${namespace ? `/namespaces/${encodeURIComponent(namespace)}` : ''}/${type.plural}`;
}

function objectPath(type: ResourceType, { namespace, name }: ObjectName): string {
  return `${collectionPath(type, namespace)}/${encodeURIComponent(name)}`;
}

function typed({ apiVersion, kind }: ResourceType, object: KubeObject): KubeObject {
  return { ...object, apiVersion, kind };
}

/** Returns the message of a `Status` object. A proxy in front of the API server may answer with something else. */
function explanationOf(text: string): string | undefined {
  try {
    const status: unknown = JSON.parse(text);
    return isObject(status) && typeof status['message'] === 'string' ? status['message'] : undefined;
  } catch {
    return undefined;
  }
}

function ignoreNotFound(error: unknown): undefined {
  if (!isNotFound(error)) throw error;
}
