import type { CaRoots, IssuedCert, ProxySnapshot, Timer } from '@lictor/protocol';
import { type LeafHealth, leafHealth, peerTrustOf } from '@lictor/traffic';
import { diffConfig } from './config/diff.ts';
import type { ProxyConfig } from './config/types.ts';
import type { IntentionSet } from './control-plane/control-plane.ts';
import { watch } from './control-plane/watch.ts';
import { GatewaySide } from './gateway/gateway-side.ts';
import type { ProxyDeps, ProxyOptions } from './options.ts';
import { PublicSide } from './runtime/public-side.ts';
import { Revocation } from './runtime/revocation.ts';
import { allStats, createServiceContext, type ServiceContext } from './runtime/service-context.ts';
import { UpstreamSide } from './runtime/upstream-side.ts';

/** Interval at which metrics are flushed and idle connections and the leaf's expiry are checked. */
const TICK_MS = 5000;

export interface RuntimeEvents {
  /** The certificate has arrived and the listeners are open. */
  onReady(): void;
  /** The public listener cannot open. */
  onFatal(error: Error): void;
}

/** Runs the proxy for one service or gateway: its watches, its certificate and its listeners. */
export class ServiceRuntime {
  readonly context: ServiceContext;
  readonly publicSide: PublicSide;
  readonly upstreamSide: UpstreamSide;
  readonly gatewaySide: GatewaySide;
  readonly #live: boolean;
  readonly #revocation: Revocation;
  readonly #events: RuntimeEvents;
  readonly #abort = new AbortController();
  #config: ProxyConfig | undefined;
  #applying: Promise<void> = Promise.resolve();
  #tick: Timer | undefined;
  #health: LeafHealth = 'valid';
  #identityLogged = false;

  constructor(service: string, options: ProxyOptions, deps: ProxyDeps, events: RuntimeEvents) {
    this.context = createServiceContext(service, options, deps);
    this.publicSide = new PublicSide(this.context, options);
    this.upstreamSide = new UpstreamSide(this.context);
    this.gatewaySide = new GatewaySide(this.context, options);
    this.#revocation = new Revocation(this.context, this.publicSide);
    this.#live = options.revocation !== 'new-connections';
    this.#events = events;
    this.context.telemetry.start(this.context);
    this.#scheduleTick();
  }

  /** Applies the parts of a snapshot that have changed. The rules come before the certificate, which opens the public listener. */
  update(snapshot: ProxySnapshot): void {
    const before = this.context.snapshot;
    const { Inbound, Mesh, Roots, Leaf } = snapshot;
    this.context.snapshot = snapshot;
    this.context.telemetry.update(snapshot);
    if (Inbound !== before?.Inbound)
      this.#setIntentions({ intentions: Inbound.Intentions, defaultAllow: Inbound.DefaultAllow, audit: Inbound.Audit });
    this.publicSide.update(snapshot);
    if (Mesh !== before?.Mesh) this.#changeCredentials('TLS settings', () => this.context.credentials.setMesh(Mesh));
    this.#setPeers(snapshot);
    if (Roots !== before?.Roots) this.#setRoots(Roots);
    if (Leaf !== before?.Leaf) this.#setLeaf(Leaf);
    this.upstreamSide.update(snapshot);
    this.gatewaySide.update(snapshot);
    if (snapshot.Gateway !== undefined) this.#applying = this.#applying.then(() => this.#serve());
  }

  tokenRefused(reason: string): void {
    this.#revocation.tokenRefused(reason, this.#live);
    this.gatewaySide.tokenRefused(this.#live);
  }

  /** Follows certificate, intentions and instances by a blocking query each, at an agent that sends no snapshots. */
  watchSeparately(): void {
    const { deps, service, authorizer } = this.context;
    const { controlPlane } = deps;
    const { signal } = this.#abort;
    watch('connect_roots', controlPlane.readRoots(), deps, signal, (roots) => this.#setRoots(roots));
    // The agent ends the wait for the next leaf as soon as the token lacks service:write.
    const onDenied = (reason: string): void => this.tokenRefused(reason);
    watch('connect_leaf', controlPlane.readLeaf(service), { ...deps, onDenied }, signal, (leaf) => this.#setLeaf(leaf));
    watch('intentions', controlPlane.readIntentions(service), { ...deps, onDenied: () => authorizer.forget() }, signal, (set) =>
      this.#setIntentions(set),
    );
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
    this.gatewaySide.stopAccepting();
  }

  close(): void {
    this.#abort.abort();
    this.#tick?.cancel();
    this.#revocation.stop();
    this.#flush();
    this.context.pool.stop();
    this.publicSide.close();
    this.upstreamSide.close();
    this.gatewaySide.close();
  }

  #setIntentions(set: IntentionSet): void {
    this.context.authorizer.update(set);
    if (this.#live) this.#revocation.intentionsChanged();
  }

  #setRoots(roots: CaRoots): void {
    this.#changeCredentials('roots', () => this.context.credentials.setRoots(roots));
    if (this.#live) this.#revocation.rootsChanged();
  }

  #setPeers(snapshot: ProxySnapshot): void {
    const { credentials } = this.context;
    const before = credentials.current;
    this.#changeCredentials('roots of peers', () => credentials.setPeers(peerTrustOf(snapshot)));
    if (this.#live && credentials.current !== before) this.#revocation.rootsChanged();
  }

  #setLeaf(leaf: IssuedCert): void {
    this.#revocation.tokenAccepted();
    this.#changeCredentials('leaf', () => this.context.credentials.setLeaf(leaf));
  }

  #changeCredentials(what: string, change: () => boolean): void {
    const { credentials, pool, upstreams, deps } = this.context;
    const hadSome = credentials.current !== undefined;
    try {
      if (!change()) return;
    } catch (error) {
      deps.logger.error(`failed to use new ${what}, keeping the former`, {
        error: error instanceof Error ? error.message : String(error),
      });
      return;
    }
    const current = credentials.current;
    if (current === undefined) return;
    pool.retire(current.generation);
    upstreams.credentialsChanged();
    this.publicSide.credentialsChanged(current);
    this.#health = 'valid';
    if (hadSome) deps.logger.debug('TLS identity changed', { changed: what, uri: current.uri });
    else {
      this.upstreamSide.wake();
      this.#applying = this.#applying.then(() => this.#serve());
    }
  }

  /** Opens the public listener, or those of a gateway, once there is a certificate. Called after each change of the configuration too. */
  async #serve(): Promise<void> {
    const { credentials, deps } = this.context;
    const { current } = credentials;
    if (current === undefined) return;
    if (!this.#identityLogged) {
      this.#identityLogged = true;
      deps.logger.info('Proxy loaded config and ready to serve');
      deps.logger.info('Parsed TLS identity', { uri: current.uri, roots: `[${current.rootNames.join(' ')}]` });
    }
    try {
      await this.publicSide.open();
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
    const failure = error instanceof Error ? error : new Error(String(error));
    this.context.deps.logger.error('failed to start public listener', { error: failure.message });
    if (!this.context.isReady) this.#events.onFatal(failure);
  }

  #scheduleTick(): void {
    this.#tick = this.context.deps.clock.setTimer(TICK_MS, () => {
      this.#flush();
      this.publicSide.tick();
      this.gatewaySide.tick();
      this.#checkLeaf();
      this.#scheduleTick();
    });
  }

  #flush(): void {
    for (const stats of allStats(this.context)) stats.flush(this.context.deps.metrics);
  }

  #checkLeaf(): void {
    const { credentials, deps } = this.context;
    if (credentials.current === undefined) return;
    const health = leafHealth(credentials.current, deps.clock.now());
    if (health === this.#health) return;
    this.#health = health;
    const expires = new Date(credentials.current.notAfterMs).toISOString();
    if (health === 'overdue') deps.logger.warn('certificate should have been renewed', { uri: credentials.current.uri, expires });
    if (health === 'expired') deps.logger.error('certificate expired: refusing new connections', { uri: credentials.current.uri, expires });
  }
}
