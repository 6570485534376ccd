import { type Timer, toError } from '@lictor/base';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import { diffConfig } from './config/diff.ts';
import type { ProxyConfig } from './config/types.ts';
import { watch } from './control-plane/watch.ts';
import { ExposedPaths } from './expose/exposed-paths.ts';
import { GatewayHost } from './gateway/gateway-host.ts';
import type { HostedProxyDeps, ProxyOptions } from './options.ts';
import { InboundListeners } from './runtime/inbound-listeners.ts';
import { InboundThreads } from './runtime/inbound-threads.ts';
import { createServiceContext, type ServiceContext } from './runtime/service-context.ts';
import { UpstreamListeners } from './runtime/upstream-listeners.ts';
import type { Shed } from './sockets/shed.ts';
import { TransparentMode } from './transparent/transparent-mode.ts';

/** Interval at which metrics are flushed and idle connections are checked. */
const TICK_MS = 5000;

export interface ServiceProxyEvents {
  /** The certificate has arrived and the listeners are open. */
  onReady(): void;
  /** The public listener cannot open. */
  onFatal(error: Error): void;
}

/** Runs the listeners of one sidecar or gateway on top of its `MeshRuntime`. */
export class ServiceProxy {
  readonly context: ServiceContext;
  readonly inboundListeners: InboundListeners;
  readonly upstreamListeners: UpstreamListeners;
  readonly gatewayHost: GatewayHost;
  readonly exposedPaths: ExposedPaths;
  readonly #transparent: TransparentMode;
  readonly #inboundThreads: InboundThreads;
  readonly #events: ServiceProxyEvents;
  readonly #abort = new AbortController();
  #config: ProxyConfig | undefined;
  #applying: Promise<void> = Promise.resolve();
  #tick: Timer | undefined;
  #identityLogged = false;
  #listenError = '';

  constructor(service: string, options: ProxyOptions, deps: HostedProxyDeps, events: ServiceProxyEvents) {
    this.context = createServiceContext(service, options, deps);
    this.inboundListeners = new InboundListeners(this.context);
    this.upstreamListeners = new UpstreamListeners(this.context);
    this.gatewayHost = new GatewayHost(this.context, options);
    this.exposedPaths = new ExposedPaths(this.context);
    this.#transparent = new TransparentMode(this.context);
    this.#inboundThreads = new InboundThreads(this.context.counters);
    this.context.outboundError = () => this.#transparent.error;
    this.context.mesh.observe({ onCredentials: () => this.#serveSoon() });
    // A successor takes no connection from its predecessor before it can serve it.
    if (this.context.sockets.isShared())
      this.#applying = new Promise((resolve) => this.context.mesh.observe({ onCredentials: () => resolve() }));
    this.#events = events;
    this.context.telemetry.start(this.context);
    this.#scheduleTick();
  }

  /** Why the listeners for inbound traffic cannot open, or empty. They are tried again at each tick. */
  get listenError(): string {
    return this.#listenError;
  }

  update(snapshot: ProxySnapshot): void {
    this.context.telemetry.update(snapshot);
    this.context.mesh.update(snapshot);
    this.inboundListeners.update(snapshot);
    this.upstreamListeners.update(snapshot);
    this.gatewayHost.update(snapshot);
    const hasNewPaths = this.exposedPaths.update(snapshot);
    const hasNewOutbound = this.#transparent.update(snapshot);
    if (hasNewPaths || hasNewOutbound || snapshot.Gateway !== undefined) this.#serveSoon();
  }

  tokenRefused(reason: string): void {
    this.context.mesh.suspend(reason);
  }

  /** Watches the roots, the leaf, the intentions and the instances with one blocking query each, for an agent that sends no snapshots. */
  watchSeparately(): void {
    const { deps, service, authorizer, mesh } = this.context;
    const { controlPlane } = deps;
    const { signal } = this.#abort;
    watch('connect_roots', controlPlane.readRoots(), deps, signal, (roots) => mesh.setRoots(roots));
    // The agent fails the leaf query as soon as the token loses service:write, so this watch detects a refused token.
    const onDenied = (reason: string): void => this.tokenRefused(reason);
    watch('connect_leaf', controlPlane.readLeaf(service), { ...deps, onDenied }, signal, (leaf) => mesh.setLeaf(leaf));
    watch('intentions', controlPlane.readIntentions(service), { ...deps, onDenied: () => authorizer.forget() }, signal, (set) => {
      authorizer.update(set);
      mesh.revokeDenied();
    });
    this.upstreamListeners.watchSeparately();
  }

  /** Applies what has changed in the configuration. Calls run one after another. */
  apply(config: ProxyConfig): void {
    this.#enqueue(async () => {
      const diff = diffConfig(this.#config, config);
      this.#config = config;
      await this.upstreamListeners.apply(diff.upstreams);
      this.inboundListeners.apply(diff.publicListener, config.publicListener);
      await this.#serve();
    });
  }

  /** Begins the drain. The upstreams stay open, because the application may need them to finish its inbound requests. */
  stopAccepting(): void {
    this.context.isDraining = true;
    this.inboundListeners.stopAccepting();
    this.gatewayHost.listeners.stopAccepting();
    this.exposedPaths.listeners.stopAccepting();
    // After a handover, the successor serves the application.
    if (this.context.sockets.isShared() || this.context.hasStoppedUpstreams) this.stopUpstreams();
  }

  /** Stops accepting the application's connections. */
  stopUpstreams(): void {
    this.context.hasStoppedUpstreams = true;
    this.upstreamListeners.stopAccepting();
    this.#transparent.stopAccepting();
  }

  /** The connections that a drain waits for. */
  get connections(): number {
    const { context, upstreamListeners, gatewayHost, exposedPaths } = this;
    const others = [gatewayHost.listeners, exposedPaths.listeners, this.#transparent].reduce((sum, each) => sum + each.connections, 0);
    return context.registry.size + upstreamListeners.httpConnections + others;
  }

  /** Whether a drain has nothing to wait for. `connections` omits those that are still being dialled, and the queued bytes of tunnels. */
  get isIdle(): boolean {
    return this.connections === 0 && this.upstreamListeners.isIdle && this.#transparent.isIdle && !this.context.tunnels.hasUnsentBytes;
  }

  /**
   * Finishes the drain after `stopAccepting`: waits for the inbound streams, then stops the upstreams and waits for their streams.
   * @param otherInbound Resolves when the application's other proxies have drained
   */
  async whenDrained(otherInbound?: Promise<unknown>): Promise<void> {
    const { context, inboundListeners, upstreamListeners, gatewayHost, exposedPaths } = this;
    // During a handover, a connection that was accepted a moment ago is served too, although it is no stream yet.
    const accepted = context.sockets.isShared() ? [inboundListeners.whenIdle(), upstreamListeners.whenIdle()] : [];
    await Promise.all([...accepted, otherInbound, gatewayHost.listeners.whenDrained(), exposedPaths.listeners.whenDrained()]);
    await context.registry.whenNoInbound();
    await this.#inboundThreads.leaveAndWait(this.#abort.signal);
    if (!this.context.hasStoppedUpstreams) this.stopUpstreams();
    await Promise.all([upstreamListeners.whenIdle(), this.#transparent.whenIdle()]);
    await context.registry.whenEmpty();
    await context.tunnels.whenWritten();
  }

  /** The connections that another thread can take over. TCP streams and the application's HTTP/2 connections are not among them. */
  *sheddable(): Generator<Shed> {
    yield* this.inboundListeners.sheddable();
    yield* this.upstreamListeners.sheddable();
    yield* this.#transparent.sheddable();
    yield* this.gatewayHost.listeners.sheddable();
    yield* this.exposedPaths.listeners.sheddable();
  }

  close(): void {
    this.#abort.abort();
    this.#inboundThreads.leave();
    if (!this.context.hasStoppedUpstreams) this.stopUpstreams();
    this.context.mesh.close('proxy is shutting down');
    this.#tick?.cancel();
    this.#flush();
    this.context.pool.stop();
    this.inboundListeners.close();
    this.upstreamListeners.close();
    this.#transparent.close();
    this.gatewayHost.close();
    this.exposedPaths.close();
  }

  #serveSoon(): void {
    this.#enqueue(() => this.#serve());
  }

  /** Runs a step that may open listeners after the earlier steps. A drain also stops the listeners that the step opens. */
  #enqueue(step: () => Promise<void>): void {
    const isDraining = (): boolean => this.context.isDraining;
    this.#applying = this.#applying.then(async () => {
      if (isDraining()) return;
      await step();
      if (isDraining()) this.stopAccepting();
    });
  }

  /** Opens the listeners for inbound traffic once there is a certificate. Called after each change of the configuration too. */
  async #serve(): Promise<void> {
    const { credentials, deps } = this.context;
    const { current } = credentials;
    if (current === undefined || this.context.isDraining) return;
    if (!this.#identityLogged) {
      this.#identityLogged = true;
      deps.logger.info('Proxy loaded config and ready to serve');
      deps.logger.info('Parsed TLS identity', { uri: current.uri, roots: `[${current.rootNames.join(' ')}]` });
    }
    try {
      await this.#transparent.open();
      await this.inboundListeners.open();
      await this.exposedPaths.listeners.open();
      await this.gatewayHost.open();
    } catch (error) {
      this.#listenFailed(error);
      return;
    }
    if (this.#listenError !== '') deps.logger.info('the public listener has opened');
    this.#listenError = '';
    if (this.context.isReady) return;
    this.context.isReady = true;
    this.#events.onReady();
  }

  #listenFailed(error: unknown): void {
    const failure = toError(error);
    if (failure.message !== this.#listenError)
      this.context.deps.logger.error('failed to start public listener', { error: failure.message });
    this.#listenError = failure.message;
    if (!this.context.isReady) this.#events.onFatal(failure);
  }

  #scheduleTick(): void {
    this.#tick = this.context.deps.clock.setTimer(TICK_MS, () => {
      this.#flush();
      this.inboundListeners.tick();
      this.gatewayHost.tick();
      if (this.#listenError !== '') this.#serveSoon();
      if (this.context.isReady) void Promise.all([this.exposedPaths.listeners.open(), this.#transparent.open()]);
      this.#scheduleTick();
    });
  }

  #flush(): void {
    const { inboundStats, upstreamStats, deps } = this.context;
    for (const stats of [inboundStats, ...upstreamStats.values()]) stats.flush(deps.metrics);
  }
}
