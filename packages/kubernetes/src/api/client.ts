import { Buffer } from 'node:buffer';
import { once } from 'node:events';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { Agent, request, type RequestOptions } from 'node:https';
import { KubeConfig, type V1Status } from '@kubernetes/client-node';
import { type Clock, isObject, retryAfterMs, sleep } from '@lictor/base';
import { lookupHost, readAnswer, systemClock } from '@lictor/base/system';
import { isNotFound, type KubeApi, KubeError, type ObjectList, type Selection, type WatchEvents } from './kube-api.ts';
import { type KubeObject, LEASES, type ObjectName, type ResourceType } from './resources.ts';

/** The name under which the API server records the fields that Lictor has written. */
const FIELD_MANAGER = 'lictor';
/** Parsing a page of this many pods takes a few milliseconds. */
const PAGE_SIZE = 100;
/** A whole page of objects of the largest size that etcd stores fits into this. */
const MAX_ANSWER_BYTES = 256 * 1024 * 1024;
const IDLE_TIMEOUT_MS = 30_000;
/** The size of each of the two pools of connections. */
export const MAX_CONNECTIONS = 16;
/** The API server ends a watch after this time, and sends a bookmark just before. A longer silence means that it has failed. */
const WATCH_SECONDS = 90;
/** TCP's probes notice sooner that the machine of the API server has gone. */
const KEEP_ALIVE_MS = 15_000;
/** The limits for obeying `Retry-After` within one call. The number is that of client-go. */
const MAX_RETRIES = 10;
const MAX_PAUSE_MS = 60_000;

export interface KubeClientDeps {
  readonly clock: Clock;
  /** Ends the pauses between repeated requests. */
  readonly signal?: AbortSignal;
}

interface Call {
  readonly method: string;
  readonly path: string;
  readonly body?: object | undefined;
  readonly contentType?: string | undefined;
  readonly isWatch?: boolean;
}

interface Page<T> {
  readonly items: readonly T[];
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
}

/**
 * Connects with a kubeconfig file, or else with the service account of this pod.
 * @throws Error when there is neither
 */
export function connectToKubernetes(
  kubeconfig: string,
  env: Readonly<Record<string, string | undefined>>,
  deps: KubeClientDeps = { clock: systemClock },
): KubeApi {
  const config = new KubeConfig();
  if (kubeconfig !== '') config.loadFromFile(kubeconfig);
  else if (env['KUBERNETES_SERVICE_HOST']) config.loadFromCluster();
  else throw new Error('this process is not in a pod: name a cluster with -kubeconfig');
  return new KubeClient(config, deps);
}

/**
 * The official client supplies the credentials. Its generated calls are not used, because they open a connection for each request and
 * drop the fields that their models lack. Its watches end before their first bookmark, and hide their failures.
 */
export class KubeClient implements KubeApi {
  readonly #config: KubeConfig;
  readonly #deps: KubeClientDeps;
  readonly #server: string;
  /** Writes can wait for the slow webhooks of others. They must not hold up the lease, or the reads that the admission of a pod needs. */
  readonly #pools: Readonly<Record<'urgent' | 'writes', Agent>> | undefined;

  constructor(config: KubeConfig, deps: KubeClientDeps) {
    const cluster = config.getCurrentCluster();
    if (cluster === null) throw new Error('the kubeconfig has no current cluster');
    this.#config = config;
    this.#deps = deps;
    this.#server = cluster.server;
    const createPool = (): Agent => new Agent({ keepAlive: true, maxSockets: MAX_CONNECTIONS });
    // The official client's own agent knows the way through a kubeconfig's proxy.
    this.#pools = cluster.proxyUrl ? undefined : { urgent: createPool(), writes: createPool() };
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

  async watch<T extends KubeObject>(
    type: ResourceType<T>,
    { namespace, ...selectors }: Selection,
    resourceVersion: string,
    events: WatchEvents<T>,
  ): Promise<AbortController> {
    const query = { ...selectors, resourceVersion, watch: 'true', allowWatchBookmarks: 'true', timeoutSeconds: String(WATCH_SECONDS) };
    const path = `${collectionPath(type, namespace)}?${new URLSearchParams(query).toString()}`;
    const response = await this.#open({ method: 'GET', path, isWatch: true });
    const end = new AbortController();
    end.signal.addEventListener('abort', () => response.destroy(), { once: true });
    readEvents(response, events).then(
      () => events.onEnd(null),
      (error: unknown) => events.onEnd(error),
    );
    return end;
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
    this.#pools?.urgent.destroy();
    this.#pools?.writes.destroy();
  }

  async #send<Answer>(method: string, path: string, body?: object, contentType?: string): Promise<Answer> {
    const response = await this.#open({ method, path, body, contentType });
    return JSON.parse((await readAnswer(response, MAX_ANSWER_BYTES)).toString()) as Answer;
  }

  /** Repeats a request for as long as the API server asks for that, as client-go does. Resolves with the head of a successful answer. */
  async #open(call: Call): Promise<IncomingMessage> {
    const { clock, signal } = this.#deps;
    for (let retries = 0; ; retries++) {
      const response = await this.#request(call);
      const { statusCode = 0, headers } = response;
      if (statusCode < 300) return response;
      const text = (await readAnswer(response, MAX_ANSWER_BYTES)).toString();
      const pauseMs = retryAfterMs(statusCode, headers['retry-after'], clock.now());
      if (pauseMs === undefined || pauseMs > MAX_PAUSE_MS || retries >= MAX_RETRIES) {
        const message = explanationOf(text) ?? `the API server answered ${call.method} ${call.path} with ${statusCode}`;
        throw new KubeError(statusCode, message, pauseMs);
      }
      await sleep(clock, pauseMs, signal);
    }
  }

  async #request({ method, path, body, contentType = 'application/json', isWatch = false }: Call): Promise<IncomingMessage> {
    const sent = body === undefined ? '' : JSON.stringify(body);
    // Node does not state the length of the body of a DELETE by itself.
    const headers = { accept: 'application/json', 'content-type': contentType, 'content-length': Buffer.byteLength(sent) };
    const options: RequestOptions = { method, headers };
    await this.#config.applyToHTTPSOptions(options);
    const pool = method === 'GET' || path.startsWith(groupPath(LEASES)) ? this.#pools?.urgent : this.#pools?.writes;
    // A watch has a connection of its own, because a few of them would fill the pool.
    const agent = (isWatch ? undefined : pool) ?? options.agent;
    const timeout = IDLE_TIMEOUT_MS + (isWatch ? WATCH_SECONDS * 1000 : 0);
    const outgoing = request(this.#server + path, { ...options, agent, timeout, lookup: lookupHost });
    let current: IncomingMessage | ClientRequest = outgoing;
    outgoing.on('timeout', () => current.destroy(new Error(`the API server has sent nothing for ${timeout / 1000} s`)));
    // An error after the head of the answer also fails the reading of its body, which reports it.
    outgoing.on('error', () => undefined);
    outgoing.end(sent);
    const [response] = (await once(outgoing, 'response')) as [IncomingMessage];
    if (isWatch) response.socket.setKeepAlive(true, KEEP_ALIVE_MS);
    return (current = response);
  }
}

/** Each line of a watch is an event. @throws KubeError for an event of the type `ERROR` */
async function readEvents<T>(response: IncomingMessage, events: WatchEvents<T>): Promise<void> {
  let rest = '';
  for await (const text of response.setEncoding('utf8')) {
    const lines = String(text).split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? '';
    if (rest.length > MAX_ANSWER_BYTES) throw new Error('an event of the watch is too large');
    for (const line of lines) {
      const { type, object } = parseEvent<T>(line);
      if (type !== 'ERROR') events.onEvent(type, object);
      else
        throw new KubeError(object.code ?? 500, object.message ?? 'the watch has failed', (object.details?.retryAfterSeconds ?? 0) * 1000);
    }
  }
}

/** The error of `JSON.parse` is left out, because it quotes the text, which may be that of a Secret. */
function parseEvent<T>(line: string): { readonly type: string; readonly object: T & V1Status } {
  try {
    return JSON.parse(line) as ReturnType<typeof parseEvent<T>>;
  } catch {
    throw new Error('an event of the watch is not JSON');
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
