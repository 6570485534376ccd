import { messageOf, sleep } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { representedBy } from '@lictor/mesh/internal';
import { AdminEndpoint, type AdminView, prometheusText } from '../observe/admin-endpoint.ts';
import { nodeMetrics, type ProxySummary } from '../observe/node-metrics.ts';
import { type ProxyStatus, proxyStatus } from '../observe/status.ts';
import { DEFAULT_DRAIN_TIMEOUT_MS, type ProxyDeps, type ProxyOptions } from '../options.ts';
import type { ThreadedProxyDeps } from '../proxy.ts';
import { containedSockets } from '../runtime/faults.ts';
import { type ListeningSockets, OWN_SOCKETS } from '../sockets/listening-sockets.ts';
import { drainCallersFirst, shareUpstreamAddress } from './drain-order.ts';
import { type ListedProxy, reasonToLeave, type Registrations } from './registrations.ts';
import { SupervisedProxy } from './supervised-proxy.ts';

/** The agent's list cannot block. Only additions and removals wait for this interval: each proxy's stream brings changes at once. */
const LIST_INTERVAL_MS = 1000;

export interface NodeProxyOptions extends Omit<ProxyOptions, 'source'> {
  /** The IDs of proxies and the names of services that are left to other proxies. Without this list, no registration is left for any reason. */
  readonly except?: readonly string[];
  /** Whether all proxies serve one application, as in a pod, so that requests to any of them need the upstreams. Default: false. */
  readonly isOneApplication?: boolean;
}

export interface NodeProxyDeps extends Omit<ProxyDeps, 'controlPlane'>, Pick<ThreadedProxyDeps, 'threads' | 'onMetricsAddress'> {
  readonly registrations: Registrations;
  /** Returns the sockets of the proxy with this ID, and for an empty ID those of the admin endpoint. Default: each binds its own. */
  readonly socketsOf?: ((proxyId: string) => ListeningSockets) | undefined;
}

/** The response of a node proxy's `GET /status`. */
export interface NodeProxyStatus {
  /** `ready` means that the process follows the registrations. One proxy's failure does not change it. */
  readonly State: 'starting' | 'ready' | 'draining';
  /** Why the registrations cannot be listed, or empty. */
  readonly Error: string;
  readonly Proxies: readonly ProxySummary[];
  /** The registrations that are left to other proxies. */
  readonly Left: readonly { readonly ID: string; readonly Reason: string }[];
}

interface ServedProxy {
  listed: ListedProxy;
  readonly proxy: SupervisedProxy;
}

/**
 * Serves all sidecars and gateways of one agent in this process.
 *
 * 1. Each registration gets a whole proxy, with its own certificate, token, stream of snapshots, pools, limits and metrics.
 * 2. A proxy stops only when the agent confirms that its registration is gone, replaced or excluded. An outage stops nothing.
 */
export class NodeProxy {
  readonly #options: NodeProxyOptions;
  readonly #deps: NodeProxyDeps;
  readonly #served = new Map<string, ServedProxy>();
  /** Removed proxies, each with a promise that resolves when it has drained. */
  readonly #draining = new Map<ServedProxy, Promise<void>>();
  readonly #admin: AdminEndpoint;
  readonly #abort = new AbortController();
  #left: ReadonlyMap<string, string> = new Map();
  #state: NodeProxyStatus['State'] = 'starting';
  #listError = '';
  #hasAdminStarted = false;

  constructor(options: NodeProxyOptions, deps: NodeProxyDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#admin = new AdminEndpoint(this.#view(), { ...deps, sockets: this.#socketsOf('') });
  }

  /** Starts to follow the registrations and returns at once. */
  start(): void {
    // A predecessor answers until this process is ready, so that no probe sees the handover.
    if (!this.#socketsOf('').isShared()) this.#startAdmin();
    void this.#follow();
  }

  /** Drains all proxies. A second call closes their connections at once. */
  async stop(): Promise<void> {
    const isRepeated = this.#state === 'draining';
    this.#state = 'draining';
    this.#abort.abort();
    this.#admin.beginDrain();
    if (isRepeated) this.#closeAll();
    else if (this.#options.isOneApplication) this.#drainApplication();
    else await this.#drainAll();
    await Promise.all(this.#draining.values());
    await this.#admin.stop();
  }

  status(): NodeProxyStatus {
    return {
      State: this.#state,
      Error: this.#listError,
      Proxies: [...this.#served.values()].map(({ proxy }) => proxy.summary()),
      Left: [...this.#left].map(([ID, Reason]) => ({ ID, Reason })),
    };
  }

  /** Returns the status of one proxy, or undefined when this process does not serve it. */
  statusOf(proxyId: string): ProxyStatus | undefined {
    const served = this.#served.get(proxyId);
    return served && proxyStatus(served.proxy.observed, this.#deps.clock.now());
  }

  /** Returns the metrics of all proxies in Prometheus' text format. */
  async metricsText(): Promise<string> {
    let text = '';
    for await (const part of prometheusText(await this.#view().metrics(), this.#deps.clock)) text += part;
    return text;
  }

  async #follow(): Promise<void> {
    const { clock, logger } = this.#deps;
    const { signal } = this.#abort;
    while (!signal.aborted) {
      try {
        await this.#reconcile(signal);
        if (this.#listError !== '') logger.info('agent is back', { watch: 'registrations' });
        this.#listError = '';
      } catch (thrown) {
        const error = messageOf(thrown);
        if (!signal.aborted && error !== this.#listError) logger.error('Watch errored', { type: 'registrations', error });
        this.#listError = error;
      }
      if (this.#deps.registrations.isBlocking === true && this.#listError === '') continue;
      await sleep(clock, LIST_INTERVAL_MS, signal).catch(() => undefined);
    }
  }

  async #reconcile(signal: AbortSignal): Promise<void> {
    const { registrations, logger } = this.#deps;
    const all = new Map((await registrations.list(signal)).map((listed) => [listed.ID, listed]));
    const left = this.#findExcluded(all.values());
    for (const [id, served] of this.#served) {
      const { listed } = served;
      const now = all.get(id);
      const isOver = now === undefined ? await registrations.isGone(listed, signal) : left.has(id) || !isSameProxy(listed, now);
      if (isOver) {
        logger.info('stopping proxy', { proxy: id });
        void this.#remove(id);
      } else if (now !== undefined) served.listed = now;
    }
    signal.throwIfAborted();
    for (const [id, listed] of all) if (!left.has(id) && !this.#served.has(id)) this.#add(listed);
    this.#state = 'ready';
    this.#startAdmin();
  }

  #startAdmin(): void {
    const { prometheusBindAddr } = this.#options;
    if (prometheusBindAddr !== undefined && !this.#hasAdminStarted) this.#admin.start(prometheusBindAddr);
    this.#hasAdminStarted = true;
  }

  /** Returns the reasons by the IDs of the registrations that are left to other proxies, and logs the new ones. */
  #findExcluded(all: Iterable<ListedProxy>): ReadonlyMap<string, string> {
    const left = new Map<string, string>();
    for (const listed of all) {
      const reason = this.#options.except && reasonToLeave(listed, this.#options.except);
      if (reason === undefined) continue;
      if (reason !== this.#left.get(listed.ID))
        this.#deps.logger.info('leaving a registration to another proxy', { proxy: listed.ID, reason });
      left.set(listed.ID, reason);
    }
    return (this.#left = left);
  }

  #add(listed: ListedProxy): void {
    const { prometheusBindAddr: _, environment, ...common } = this.#options;
    const service = representedBy(listed);
    // One OTEL_SERVICE_NAME would give the spans of all services the same name.
    const options = { ...common, environment: { ...environment, OTEL_SERVICE_NAME: undefined } };
    const proxy = new SupervisedProxy(listed.ID, service, options, this.#depsOf(listed));
    // The new application must not reach a draining proxy, which would call with the identity of its own service.
    for (const old of this.#draining.keys()) if (shareUpstreamAddress(old.listed, listed)) old.proxy.stopUpstreams();
    this.#served.set(listed.ID, { listed, proxy });
    this.#deps.logger.info('starting proxy', { proxy: listed.ID, service });
    proxy.start();
  }

  /** Resolves when the proxy has drained. */
  async #remove(id: string, otherInbound?: Promise<unknown>): Promise<void> {
    const served = this.#served.get(id);
    if (served === undefined) return;
    this.#served.delete(id);
    const drained = served.proxy.stop(otherInbound).then(() => void this.#draining.delete(served));
    this.#draining.set(served, drained);
    await drained;
  }

  /** A proxy waits for its callers for at most half of the timeout, so that its own streams get the other half. */
  async #drainAll(): Promise<void> {
    const { clock } = this.#deps;
    const { drainTimeoutMs = DEFAULT_DRAIN_TIMEOUT_MS } = this.#options;
    const overdue = Promise.withResolvers<void>();
    // After a handover, the successor serves the callers.
    if (this.#socketsOf('').isShared()) overdue.resolve();
    const timers = [clock.setTimer(drainTimeoutMs / 2, overdue.resolve), clock.setTimer(drainTimeoutMs, () => this.#closeAll())];
    const proxies = [...this.#served.values()].map(({ listed }) => listed);
    await drainCallersFirst(proxies, overdue.promise, ({ ID }) => this.#remove(ID));
    for (const timer of timers) timer.cancel();
  }

  /** All proxies stop their inbound traffic now, and the proxies that make the application's calls outlast the others. */
  #drainApplication(): void {
    for (const [id, { listed, proxy }] of this.#served) {
      const { Upstreams, Mode } = proxy.observed?.snapshot?.Registration?.Proxy ?? listed.Proxy;
      if (Upstreams.length === 0 && Mode !== 'transparent') void this.#remove(id);
    }
    const others = Promise.all(this.#draining.values());
    for (const id of this.#served.keys()) void this.#remove(id, others);
  }

  #closeAll(): void {
    for (const id of this.#served.keys()) void this.#remove(id);
    for (const { proxy } of this.#draining.keys()) void proxy.stop();
  }

  #depsOf(listed: ListedProxy): ThreadedProxyDeps {
    const { registrations, logger, accessLog } = this.#deps;
    const proxy = listed.ID;
    return {
      ...this.#deps,
      controlPlane: registrations.controlPlaneOf(listed),
      logger: logger.with({ proxy }),
      sockets: containedSockets(this.#socketsOf(proxy)),
      ...(accessLog !== undefined && { accessLog: (record) => accessLog({ proxy, ...record }) }),
    };
  }

  #socketsOf(proxyId: string): ListeningSockets {
    return this.#deps.socketsOf?.(proxyId) ?? OWN_SOCKETS;
  }

  #view(): AdminView {
    const { clock } = this.#deps;
    return {
      metrics: async () => {
        const proxies = [...this.#served.values()].map(({ proxy }) => proxy);
        await Promise.all(proxies.flatMap(({ observed }) => observed?.telemetry.measure() ?? []));
        return new SliceQueue(clock).run(nodeMetrics(proxies));
      },
      state: (id) => (id === '' ? this.#state : this.#served.get(id)?.proxy.summary().State),
      status: (id) => (id === '' ? this.status() : this.statusOf(id)),
    };
  }
}

/** A proxy follows every change of its registration, except for one of its kind or of its identity. */
function isSameProxy(a: ListedProxy, b: ListedProxy): boolean {
  return a.Kind === b.Kind && representedBy(a) === representedBy(b);
}
