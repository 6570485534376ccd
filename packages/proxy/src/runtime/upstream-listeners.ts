import { messageOf } from '@lictor/base';
import { DEFAULT_CONNECT_TIMEOUT_MS, isHttpLike } from '@lictor/mesh/internal';
import { type CheckServiceNode, type MeshEndpoint, type ProxySnapshot, upstreamId, type UpstreamSnapshot } from '@lictor/protocol/internal';
import { type ChainUpstream, formatAddress, type HttpHandler, upstreamOf } from '@lictor/traffic/internal';
import { type ConfigDiff, upstreamKey } from '../config/diff.ts';
import { DEFAULTS, describeUpstream, nameOfUpstream, type UpstreamConfig } from '../config/types.ts';
import { watch } from '../control-plane/watch.ts';
import type { Shed } from '../sockets/shed.ts';
import { pollQuery, type QueryPoll } from '../upstream/query-poll.ts';
import { connectTimeoutOf } from '../upstream/relay-upstream.ts';
import { UpstreamListener } from '../upstream/upstream-listener.ts';
import type { ServiceContext } from './service-context.ts';
import { seriesOf, upstreamContextOf } from './upstream-contexts.ts';

interface RunningUpstream {
  config: UpstreamConfig;
  readonly listener: UpstreamListener;
  readonly abort: AbortController;
  /** Set when the proxy has to execute a prepared query itself, because its agent sends no snapshots. */
  query?: QueryPoll;
  /** The upstream's part of the last snapshot, and the load-balanced upstream and HTTP handler that were built from it. */
  applied?: { readonly part: UpstreamSnapshot; readonly upstream: ChainUpstream; readonly handler: HttpHandler };
}

const PREPARED_QUERY = 'prepared_query';
/**
 * The delay before a listener whose address was in use is opened again. The address is usually held by a draining predecessor, and the
 * application's calls are refused from its exit until the next attempt.
 */
const RETRY_LISTEN_MS = 100;

/** Opens and closes the upstream listeners, and keeps each one routed to its destination's current protocol and instances. */
export class UpstreamListeners {
  readonly #context: ServiceContext;
  readonly #running = new Map<string, RunningUpstream>();
  /** Removed listeners, which are kept until their last connection has closed. */
  readonly #removed = new Set<UpstreamListener>();
  /** The upstreams as read by blocking queries. Set only when the agent sends no snapshots. */
  #watched: ProxySnapshot['Upstreams'] | undefined;

  constructor(context: ServiceContext) {
    this.#context = context;
    const { mesh, pool, credentials } = context;
    mesh.observe({
      onCredentials: ({ generation }) => {
        pool.retire(generation);
        if (this.#watched !== undefined) this.#applyWatched(this.#watched);
      },
      onSuspended: () => pool.retire(Infinity),
      onResumed: () => pool.retire(credentials.current?.generation ?? 0),
    });
  }

  /** Ports of the listeners by destination service. */
  get ports(): ReadonlyMap<string, number> {
    return new Map([...this.#running.values()].map((upstream) => [upstream.config.service, upstream.listener.port]));
  }

  /** Applies changes of the configuration. Never throws: an upstream that cannot start is logged and retried, and the others run. */
  async apply(changes: ConfigDiff['upstreams']): Promise<void> {
    for (const config of changes.close) this.#remove(config);
    for (const config of changes.update) {
      const running = this.#running.get(upstreamKey(config));
      if (running !== undefined) running.config = config;
    }
    for (const config of changes.open) await this.#open(config);
  }

  update(snapshot: ProxySnapshot): void {
    for (const running of this.#running.values()) this.#follow(running, snapshot.Upstreams);
  }

  /** Watches each upstream's instances with a query of its own, for an agent that sends no snapshots. */
  watchSeparately(): void {
    this.#watched = {};
    for (const running of this.#running.values()) this.#watch(running);
  }

  stopAccepting(): void {
    for (const { listener } of this.#running.values()) listener.stopAccepting();
    this.#context.upstreams.drain();
  }

  /** The number of the application's open HTTP connections. They have no single peer, so the stream registry does not count them. */
  get httpConnections(): number {
    return this.#listeners().reduce((sum, { http }) => sum + http.size, 0);
  }

  *sheddable(): Generator<Shed> {
    for (const listener of this.#listeners()) yield* listener.sheddable();
  }

  get isIdle(): boolean {
    return this.#listeners().every((listener) => listener.isIdle);
  }

  /** Resolves when the application's connections that are open now have closed, also those whose destination is still being dialled. */
  async whenIdle(): Promise<void> {
    await Promise.all(this.#listeners().map((listener) => listener.whenIdle()));
  }

  close(): void {
    for (const { abort } of this.#running.values()) abort.abort();
    for (const listener of this.#listeners()) listener.close();
  }

  #listeners(): UpstreamListener[] {
    return [...this.#running.values().map(({ listener }) => listener), ...this.#removed];
  }

  async #open(config: UpstreamConfig): Promise<void> {
    const { logger } = this.#context.deps;
    const problem = describeUnsupported(config);
    if (problem !== undefined) {
      logger.error(`${problem} Can't start upstream.`, { upstream: describeUpstream(config) });
      return;
    }
    const running = this.#create(config);
    this.#running.set(upstreamKey(config), running);
    if (this.#watched !== undefined) this.#watch(running);
    else this.#follow(running, this.#context.snapshot?.Upstreams ?? {});
    await this.#listen(running);
  }

  #watch(running: RunningUpstream): void {
    const { deps } = this.#context;
    const { config, abort } = running;
    const { service, datacenter } = config;
    if (config.peer !== undefined)
      return deps.logger.error('destination_peer needs an agent that sends snapshots', { upstream: describeUpstream(config) });
    const isQuery = config.destinationType === PREPARED_QUERY;
    const onInstances = (entries: readonly CheckServiceNode[]): void => {
      const endpoints = endpointsOf(entries, isQuery ? undefined : service);
      const upstream = upstreamOf({ name: service, protocol: 'tcp', endpoints, connectTimeoutMs: DEFAULT_CONNECT_TIMEOUT_MS });
      this.#applyWatched({ ...this.#watched, [upstreamId(nameOfUpstream(config))]: upstream });
    };
    const execute = (signal: AbortSignal) => deps.controlPlane.executeQuery(service, datacenter, signal);
    if (isQuery) running.query = pollQuery(`prepared query ${service}`, execute, deps, abort.signal, onInstances);
    else watch(`connect instances of ${service}`, deps.controlPlane.readInstances(service, datacenter), deps, abort.signal, onInstances);
  }

  /**
   * Applies the watched instances. They may arrive before the certificate, so listeners get a route only when both are known, and hold new
   * connections until then.
   */
  #applyWatched(watched: ProxySnapshot['Upstreams']): void {
    const { upstreams, credentials } = this.#context;
    const wanted = new Set(this.#running.values().map(({ config }) => upstreamId(nameOfUpstream(config))));
    this.#watched = Object.fromEntries(Object.entries(watched).filter(([id]) => wanted.has(id)));
    upstreams.update({ Datacenter: '', Locality: null, Upstreams: this.#watched });
    if (credentials.current !== undefined) for (const running of this.#running.values()) this.#follow(running, this.#watched);
  }

  #follow(running: RunningUpstream, parts: ProxySnapshot['Upstreams']): void {
    const { upstreams, telemetry, deps } = this.#context;
    const { config, listener, applied } = running;
    const id = upstreamId(nameOfUpstream(config));
    const part = parts[id];
    const upstream = upstreams.get(id);
    if (part === undefined || upstream === undefined) return;
    if (part.Error !== '' && part.Error !== applied?.part.Error)
      deps.logger.warn('upstream is incomplete', { upstream: id, error: part.Error });
    const handler = upstream === applied?.upstream ? applied.handler : telemetry.layer('upstream', id)(upstream.handle);
    running.applied = { part, upstream, handler };
    if (!isHttpLike(upstream.protocol)) telemetry.streams.declare(...seriesOf(this.#context, config));
    listener.setRoute(isHttpLike(upstream.protocol) ? handler : upstream);
  }

  #create(config: UpstreamConfig): RunningUpstream {
    const running: RunningUpstream = {
      config,
      abort: new AbortController(),
      listener: new UpstreamListener(
        {
          purpose: upstreamKey(config),
          host: config.host,
          port: config.port,
          socketPath: config.socketPath,
          socketMode: config.socketMode,
          destination: config.service,
          maxConnections: () => this.#maxConnections(running),
          holdTimeoutMs: () => running.config.connectTimeoutMs,
          connectTimeoutMs: () => connectTimeoutOf(running.applied?.part, running.config.connectTimeoutMs),
          onNoInstance: () => running.query?.pollNow(),
        },
        upstreamContextOf(this.#context, config),
      ),
    };
    return running;
  }

  /**
   * A registration's `limits.max_connections` counts connections to the instances, and HTTP requests beyond it wait in the cluster's queue.
   * The application needs further connections to send those requests.
   */
  #maxConnections({ config, applied }: RunningUpstream): number {
    const queuesRequests = this.#context.snapshot?.Registration && isHttpLike(applied?.upstream.protocol ?? 'tcp');
    return queuesRequests ? Math.max(config.maxConnections, DEFAULTS.maxConnections) : config.maxConnections;
  }

  async #listen(running: RunningUpstream, lastError = ''): Promise<void> {
    const { logger, clock } = this.#context.deps;
    const upstream = describeUpstream(running.config);
    if (lastError === '')
      logger.info('Starting listener', { listener: upstream, bind_addr: running.config.socketPath || formatAddress(running.config) });
    try {
      await running.listener.listen(this.#context.sockets);
    } catch (error) {
      if (messageOf(error) !== lastError) logger.error('failed to start upstream', { upstream, error: messageOf(error) });
      clock.setTimer(RETRY_LISTEN_MS, () => {
        if (!running.abort.signal.aborted && !this.#context.isDraining) void this.#listen(running, messageOf(error));
      });
    }
  }

  /** Closes a listener. Its open streams continue. */
  #remove(config: UpstreamConfig): void {
    const running = this.#running.get(upstreamKey(config));
    if (running === undefined) return;
    this.#running.delete(upstreamKey(config));
    running.abort.abort();
    running.listener.stopAccepting();
    this.#removed.add(running.listener);
    void running.listener.whenIdle().then(() => this.#removed.delete(running.listener));
    this.#context.deps.logger.info('listener stopped', { listener: describeUpstream(config) });
  }
}

function describeUnsupported(config: UpstreamConfig): string | undefined {
  if (config.port < 1 && config.socketPath === '') return 'upstream has no local_bind_port or local_bind_socket_path.';
  if (config.destinationPort !== undefined) return `destination_port ${config.destinationPort} is not supported yet.`;
  if (config.destinationType !== 'service' && config.destinationType !== PREPARED_QUERY)
    return `upstream type ${config.destinationType} is not supported yet.`;
  return undefined;
}

/**
 * Converts catalog entries to endpoints, for an agent that sends no snapshots. An entry without an address uses its node's address.
 * @param service The identity that all instances must have. Undefined for prepared queries, which may find instances of several services
 */
export function endpointsOf(entries: readonly CheckServiceNode[], service: string | undefined): MeshEndpoint[] {
  return entries.flatMap(({ Node, Service, Checks }) => {
    const { Port, Weights } = Service;
    const identity = service ?? meshServiceOf(Service);
    const Weight = Checks.some((check) => check.Status === 'warning') ? Weights.Warning : Math.max(1, Weights.Passing);
    if (Weight < 1 || Port < 1 || Port > 65_535 || identity === '') return [];
    const Host = Service.Address || Node.Address;
    return { ID: `${Node.Node}/${Service.ID}`, Host, Port, Service: identity, Datacenter: Node.Datacenter, Weight };
  });
}

/** Returns the service that an entry represents in the mesh; empty for gateways and services outside the mesh. */
function meshServiceOf({ Kind: kind, Service: name, Proxy: proxy, Connect: connect }: Partial<CheckServiceNode['Service']>): string {
  if (connect?.Native === true) return name ?? '';
  return kind === 'connect-proxy' ? (proxy?.DestinationServiceName ?? '') : '';
}
