import { AsyncLocalStorage } from 'node:async_hooks';
import type { Server, Socket } from 'node:net';
import { type Clock, doneWithin } from '@lictor/base';
import { isMovable } from '@lictor/base/system';
import type { Metric } from '@lictor/base/telemetry';
import { changeBetween, type ProxySnapshot } from '@lictor/protocol/internal';
import type { Counters } from '@lictor/traffic/internal';
import type { ProxyConfig } from '../config/types.ts';
import { FLUSH_TIMEOUT_MS, type WorkerThreads } from '../observe/telemetry.ts';
import type { HostedProxyDeps, ProxyOptions } from '../options.ts';
import { currentOwner, runContained } from '../runtime/faults.ts';
import type { ServiceProxy } from '../service-proxy.ts';
import { type ListenerAddress, listenerKey, type ListeningSockets, OWN_SOCKETS } from '../sockets/listening-sockets.ts';
import type { Shed, Shedder } from '../sockets/shed.ts';
import { addMetrics, keepCounts, type ThreadMetrics } from './thread-metrics.ts';
import type { RemoteReplica, ReplicaOwner, WorkerLink } from './worker-link.ts';

/** After this time a scrape shows the figures that a thread has sent last. */
const MEASURE_TIMEOUT_MS = 1000;

/** What the replicas of all proxies share. */
export interface ReplicasDeps {
  readonly clock: Clock;
  readonly shed: Shedder;
  /** The threads that take new connections. */
  workers(): readonly WorkerLink[];
  /** Chooses the thread for a new connection. Undefined stands for the main thread. */
  choose(socket: Socket, canServe: (link: WorkerLink) => boolean): WorkerLink | undefined;
  onClosed(): void;
}

/** Keeps a replica of one proxy in each worker thread, and brings what they count and log into that proxy. */
export class Replicas implements ReplicaOwner, WorkerThreads {
  readonly #counters: Counters;
  readonly #id: number;
  readonly #options: ProxyOptions;
  readonly #deps: ReplicasDeps;
  readonly #byLink = new Map<WorkerLink, RemoteReplica>();
  readonly #ended: ThreadMetrics = new Map();
  readonly #servers = new Map<string, Server>();
  readonly #onFault = currentOwner();
  readonly #inContext = AsyncLocalStorage.snapshot();
  /** What all replicas have been sent. */
  #sent: { readonly runtime: ServiceProxy; readonly config: ProxyConfig; readonly snapshot: ProxySnapshot } | undefined;

  constructor(id: number, options: ProxyOptions, counters: Counters, deps: ReplicasDeps) {
    this.#id = id;
    this.#options = options;
    this.#counters = counters;
    this.#deps = deps;
  }

  /** Returns the dependencies with which the main thread's proxy shares its connections, counters and metrics. */
  share(deps: HostedProxyDeps): HostedProxyDeps {
    const { sockets = OWN_SOCKETS } = deps;
    const move = (address: ListenerAddress, socket: Socket): boolean => this.#move(address, socket);
    const listen: ListeningSockets['listen'] = async (server, address, logger) => {
      await sockets.listen(server, address, logger);
      const key = listenerKey(address);
      this.#servers.set(key, server);
      server.once('close', () => this.#servers.get(key) === server && this.#servers.delete(key));
    };
    return { ...deps, sockets: { ...sockets, listen, moveAccepted: move, moveIdle: move }, counters: this.#counters, workerThreads: this };
  }

  /** Passes on what the main thread's proxy has just applied. */
  update(runtime: ServiceProxy, config: ProxyConfig, snapshot: ProxySnapshot): void {
    const before = this.#sent;
    this.#sent = { runtime, config, snapshot };
    for (const replica of this.#byLink.values())
      replica.send({
        kind: 'update',
        config: config === before?.config ? undefined : config,
        change: changeBetween(before?.snapshot, snapshot),
      });
    this.openMissing();
  }

  tokenRefused(reason: string): void {
    for (const replica of this.#byLink.values()) replica.send({ kind: 'token-refused', reason });
  }

  /** Opens a replica in each thread that has none, if the last snapshot tells all that one needs. */
  openMissing(): void {
    if (this.#sent === undefined) return;
    const { runtime, config, snapshot } = this.#sent;
    const { service, isDraining, registry, mesh, telemetry, deps } = runtime.context;
    // With a problem, the main thread uses certificates or TLS settings of an earlier snapshot, which a new replica would lack.
    if (isDraining || registry.suspension !== undefined || mesh.credentialProblems.length > 0) return;
    for (const link of this.#deps.workers()) {
      if (this.#byLink.has(link)) continue;
      const settings = {
        service,
        options: { ...this.#options, environment: { ...this.#options.environment } },
        instanceId: telemetry.instanceId,
        hasAccessLog: deps.accessLog !== undefined,
        isContained: this.#onFault !== undefined,
      };
      const replica = link.open(this.#id, settings, this);
      this.#byLink.set(link, replica);
      replica.send({ kind: 'update', config, change: snapshot });
    }
  }

  sheddable(): Iterable<Shed> {
    return this.#sent?.runtime.sheddable() ?? [];
  }

  async measure(): Promise<void> {
    await this.#forAllWithin(MEASURE_TIMEOUT_MS, (replica) => replica.measure());
  }

  addTo(metrics: Iterable<Metric>): Iterable<Metric> {
    return addMetrics(metrics, [this.#ended, ...this.#byLink.values().map((replica) => replica.metrics)]);
  }

  /** Resolves when the streams of all replicas have ended. Returns undefined when there are no replicas. */
  drain(isShared: boolean): Promise<unknown> | undefined {
    return this.#byLink.size === 0 ? undefined : Promise.all(this.#byLink.values().map((replica) => replica.drain(isShared)));
  }

  async close(): Promise<void> {
    this.#deps.onClosed();
    await this.#forAllWithin(2 * FLUSH_TIMEOUT_MS, (replica) => replica.close());
  }

  /** Clients keep their connections, so a new thread would get little work unless the others shed its share of them. */
  onServing(joined: RemoteReplica): void {
    const every = this.#deps.workers().length + 1;
    for (const replica of this.#byLink.values()) if (replica !== joined) replica.send({ kind: 'shed', every });
    this.#enter(() => this.#deps.shed(this.sheddable(), every));
    this.#sent?.runtime.context.deps.logger.debug('a worker thread serves', { threads: every });
  }

  onReturned(listener: string, socket: Socket, placeholder: Socket): void {
    const server = this.#servers.get(listener);
    if (server === undefined || placeholder.destroyed) socket.destroy();
    else placeholder.once('close', () => this.#enter(() => server.emit('connection', socket)));
  }

  onEnd(ended: RemoteReplica): void {
    for (const [link, replica] of this.#byLink) if (replica === ended) this.#byLink.delete(link);
    keepCounts(this.#ended, ended.metrics);
  }

  onReport(report: Parameters<ReplicaOwner['onReport']>[0]): void {
    if (this.#sent === undefined) return;
    const { deps, telemetry, meter } = this.#sent.runtime.context;
    switch (report.kind) {
      case 'log':
        return report.names.reduce((logger, name) => logger.named(name), deps.logger)[report.level](report.message, report.fields);
      case 'line':
        return deps.standardStreams?.[report.stream](report.line);
      case 'access':
        return deps.accessLog?.(report.record);
      case 'audited':
        return telemetry.auditLog.record(report.decision);
      case 'plaintext':
        return telemetry.recordPlaintextCaller(report.host);
      case 'traffic':
        return this.#enter(() => meter.add(report.report));
      case 'fault':
        return this.#onFault?.(report.error);
    }
  }

  #move(address: ListenerAddress, socket: Socket): boolean {
    if (this.#sent === undefined) return false;
    const listener = this.#byLink.size > 0 && isMovable(socket) ? listenerKey(address) : '';
    const link = this.#deps.choose(socket, (each) => this.#byLink.get(each)?.listeners?.has(listener) === true);
    link?.serve(this.#id, listener, socket);
    return link !== undefined;
  }

  /** Runs work of the proxy that a thread's message has caused, so that a node proxy knows whose it is. */
  #enter(work: () => void): void {
    if (this.#onFault === undefined) work();
    else runContained(this.#onFault, () => this.#inContext(work));
  }

  async #forAllWithin(timeoutMs: number, ask: (replica: RemoteReplica) => Promise<void>): Promise<void> {
    if (this.#byLink.size > 0) await doneWithin(this.#deps.clock, timeoutMs, Promise.all(this.#byLink.values().map(ask)));
  }
}
