import { toError } from '@lictor/base';
import type { Timer } from '@lictor/protocol';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import { diffConfig } from './config/diff.ts';
import type { ProxyConfig } from './config/types.ts';
import { watch } from './control-plane/watch.ts';
import { GatewaySide } from './gateway/gateway-side.ts';
import type { ProxyDeps, ProxyOptions } from './options.ts';
import { ExposedSide } from './expose/exposed-side.ts';
import { PublicSide } from './runtime/public-side.ts';
import { allStats, createServiceContext, type ServiceContext } from './runtime/service-context.ts';
import { UpstreamSide } from './runtime/upstream-side.ts';

/** Interval at which metrics are flushed and idle connections are checked. */
const TICK_MS = 5000;

export interface RuntimeEvents {
  /** The certificate has arrived and the listeners are open. */
  onReady(): void;
  /** The public listener cannot open. */
  onFatal(error: Error): void;
}

/** Runs the listeners of one sidecar or gateway on top of its `MeshRuntime`. */
export class ServiceProxy {
  readonly context: ServiceContext;
  readonly publicSide: PublicSide;
  readonly upstreamSide: UpstreamSide;
  readonly gatewaySide: GatewaySide;
  readonly exposedSide: ExposedSide;
  readonly #events: RuntimeEvents;
  readonly #abort = new AbortController();
  #config: ProxyConfig | undefined;
  #applying: Promise<void> = Promise.resolve();
  #tick: Timer | undefined;
  #identityLogged = false;

  constructor(service: string, options: ProxyOptions, deps: ProxyDeps, events: RuntimeEvents) {
    this.context = createServiceContext(service, options, deps);
    this.publicSide = new PublicSide(this.context);
    this.upstreamSide = new UpstreamSide(this.context);
    this.gatewaySide = new GatewaySide(this.context, options);
    this.exposedSide = new ExposedSide(this.context, options);
    this.context.mesh.observe({ onCredentials: () => this.#serveSoon() });
    this.#events = events;
    this.context.telemetry.start(this.context);
    this.#scheduleTick();
  }

  update(snapshot: ProxySnapshot): void {
    this.context.telemetry.update(snapshot);
    this.context.mesh.update(snapshot);
    this.publicSide.update(snapshot);
    this.upstreamSide.update(snapshot);
    this.gatewaySide.update(snapshot);
    const hasNewPaths = this.exposedSide.update(snapshot);
    if (hasNewPaths || snapshot.Gateway !== undefined) this.#serveSoon();
  }

  tokenRefused(reason: string): void {
    this.context.mesh.suspend(reason);
  }

  /** Follows certificate, intentions and instances by a blocking query each, at an agent that sends no snapshots. */
  watchSeparately(): void {
    const { deps, service, authorizer, mesh } = this.context;
    const { controlPlane } = deps;
    const { signal } = this.#abort;
    watch('connect_roots', controlPlane.readRoots(), deps, signal, (roots) => mesh.setRoots(roots));
    // The agent ends the wait for the next leaf as soon as the token lacks service:write.
    const onDenied = (reason: string): void => this.tokenRefused(reason);
    watch('connect_leaf', controlPlane.readLeaf(service), { ...deps, onDenied }, signal, (leaf) => mesh.setLeaf(leaf));
    watch('intentions', controlPlane.readIntentions(service), { ...deps, onDenied: () => authorizer.forget() }, signal, (set) => {
      authorizer.update(set);
      mesh.revokeDenied();
    });
    this.upstreamSide.watchSeparately();
  }

  /** Applies what has changed in the configuration. Calls run one after another. */
  apply(config: ProxyConfig): void {
    this.#applying = this.#applying.then(async () => {
      const diff = diffConfig(this.#config, config);
      this.#config = config;
      await this.upstreamSide.apply(diff.upstreams);
      this.publicSide.apply(diff.publicListener, config.publicListener);
      await this.#serve();
    });
  }

  stopAccepting(): void {
    this.context.isDraining = true;
    this.publicSide.stopAccepting();
    this.upstreamSide.stopAccepting();
    this.gatewaySide.listeners.stopAccepting();
    this.exposedSide.listeners.stopAccepting();
  }

  close(): void {
    this.#abort.abort();
    this.context.mesh.close('proxy is shutting down');
    this.#tick?.cancel();
    this.#flush();
    this.context.pool.stop();
    this.publicSide.close();
    this.upstreamSide.close();
    this.gatewaySide.close();
    this.exposedSide.close();
  }

  #serveSoon(): void {
    this.#applying = this.#applying.then(() => this.#serve());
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
      await this.publicSide.open();
      await this.exposedSide.listeners.open();
      await this.gatewaySide.open();
    } catch (error) {
      this.#listenFailed(error);
      return;
    }
    if (this.context.isReady) return;
    this.context.isReady = true;
    this.#events.onReady();
  }

  #listenFailed(error: unknown): void {
    const failure = toError(error);
    this.context.deps.logger.error('failed to start public listener', { error: failure.message });
    if (!this.context.isReady) this.#events.onFatal(failure);
  }

  #scheduleTick(): void {
    this.#tick = this.context.deps.clock.setTimer(TICK_MS, () => {
      this.#flush();
      this.publicSide.tick();
      this.gatewaySide.tick();
      if (this.context.isReady) void this.exposedSide.listeners.open();
      this.#scheduleTick();
    });
  }

  #flush(): void {
    for (const stats of allStats(this.context)) stats.flush(this.context.deps.metrics);
  }
}
