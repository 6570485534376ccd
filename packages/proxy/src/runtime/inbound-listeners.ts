import type { Socket } from 'node:net';
import type { Clock } from '@lictor/base';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import { formatAddress, type MeshRuntime } from '@lictor/traffic/internal';
import type { PublicListenerChange } from '../config/diff.ts';
import { allowsLanes, maxInboundConnections } from '../config/from-registration.ts';
import { DEFAULTS, type PublicListenerConfig } from '../config/types.ts';
import { applicationAt } from '../inbound/application.ts';
import type { ApplicationTarget, InboundContext } from '../inbound/context.ts';
import { HttpService } from '../inbound/http-service.ts';
import { PublicListener } from '../inbound/public-listener.ts';
import type { Shed } from '../sockets/shed.ts';
import type { ServiceContext } from './service-context.ts';

/** A service outside the mesh, for which a terminating gateway accepts calls. */
export interface LinkedTarget {
  readonly service: string;
  readonly mesh: MeshRuntime;
  readonly application: ApplicationTarget;
}

/**
 * Manages the inbound side of one service. It opens the public listener once there is a certificate, and replaces it when its address
 * changes.
 */
export class InboundListeners {
  readonly #context: ServiceContext;
  readonly #mesh: MeshRuntime;
  readonly #inbound: InboundContext;
  readonly #http: HttpService;
  #snapshot: ProxySnapshot | undefined;
  #config: PublicListenerConfig | undefined;
  #attempted: PublicListenerConfig | undefined;
  #local: ApplicationTarget;
  #listener: PublicListener | undefined;

  /** @param linked A terminating gateway's linked service, which is served instead of the proxy's own service and application */
  constructor(context: ServiceContext, linked?: LinkedTarget) {
    const { service, mesh } = linked ?? context;
    this.#mesh = mesh;
    this.#context = context;
    this.#local = localApplication(undefined, context.deps.clock);
    const { clock, random, logger } = context.deps;
    this.#inbound = {
      service,
      authorize: (peer, done) => {
        const admission = mesh.admit(peer);
        if (admission === undefined) void context.authorizer.askAgent(peer, done);
        else done(admission);
      },
      registry: mesh.registry,
      tunnels: context.tunnels,
      stats: context.inboundStats,
      meter: context.meter,
      rules: mesh.rules,
      clock,
      random,
      logger: logger.named('inbound'),
      authzLogger: logger.named('connect'),
      auditLog: context.telemetry.auditLog,
      countStream: (isPlaintext) =>
        linked === undefined
          ? context.telemetry.streams.accept(isPlaintext ? 'permissive_public_listener' : 'public_listener')
          : context.telemetry.streams.accept('upstream', { service, datacenter: this.#snapshot?.Datacenter ?? '' }),
      accessLog: context.telemetry.enabledAccessLog,
      application: () => linked?.application ?? this.#local,
      isDraining: () => context.isDraining,
      isShared: () => context.sockets.isShared(),
      isPermissive: () => this.#snapshot?.Inbound.IsPermissive === true,
      isMeantForService: (socket) => this.#isMeantForService(socket),
      allowsLanes: () => allowsLanes(this.#snapshot?.Inbound.Config),
      reportPlaintextCaller: (host) => context.telemetry.recordPlaintextCaller(host),
    };
    this.#http = new HttpService(this.#inbound, context.telemetry.layer('inbound', service));
    mesh.observe({
      onCredentials: () => this.#listener?.retireTunnels(),
      onRevocation: () => this.#listener?.closeIdleTunnels((peer) => mesh.admit(peer)?.allowed === false),
      onSuspended: () => {
        this.#http.drain();
        this.#listener?.closeIdleTunnels(() => true);
      },
    });
  }

  /** The public listener's port, or undefined while it is not open. */
  get port(): number | undefined {
    return this.#listener?.port;
  }

  /** Applies the service's protocol and mutual TLS mode. Until the first snapshot, the protocol is TCP and the mode is strict. */
  update(snapshot: ProxySnapshot): void {
    if (hasExtensions(snapshot) && !hasExtensions(this.#snapshot))
      this.#context.deps.logger.warn('EnvoyExtensions are ignored, also required ones, because only Envoy runs them');
    this.#snapshot = snapshot;
    this.#http.update(snapshot);
    if (!snapshot.Inbound.IsPermissive) this.#mesh.registry.closePlaintext('this service requires mutual TLS');
  }

  /** Applies the new settings and closes a listener that they replace. `open` opens the new one. */
  apply(change: PublicListenerChange, config: PublicListenerConfig | undefined): void {
    this.#config = config;
    if (config !== undefined) this.#local = localApplication(config, this.#context.deps.clock);
    if (this.#snapshot !== undefined) this.#http.update(this.#snapshot);
    if (change === 'close' || change === 'replace') {
      this.stopAccepting();
      this.#listener = undefined;
      if (change === 'close') this.#context.deps.logger.info('listener stopped', { listener: 'public listener' });
    }
  }

  /**
   * Opens the configured listener if it is not open. Needs a certificate: without one a TLS listener could only refuse connections.
   * @throws when the address cannot be listened on
   */
  async open(): Promise<void> {
    const config = this.#config;
    if (config === undefined || this.#listener !== undefined) return;
    const bind_addr = formatAddress(config);
    // An address that stays in use is tried every few seconds, and only the first attempt is logged.
    if (config !== this.#attempted) this.#context.deps.logger.info('Starting listener', { listener: 'public listener', bind_addr });
    this.#attempted = config;
    const listener = this.#createListener(config);
    this.#listener = listener;
    try {
      await listener.listen(this.#context.sockets);
    } catch (error) {
      this.#listener = undefined;
      throw error;
    }
  }

  /** Serves a connection that a gateway has accepted. */
  accept(socket: Socket): void {
    this.#listener ??= this.#createListener({ host: '', port: 0, maxConnections: maxInboundConnections(this.#snapshot?.Inbound.Config) });
    this.#listener.accept(socket);
  }

  tick(): void {
    this.#http.tick();
    this.#listener?.tick();
  }

  stopAccepting(): void {
    this.#listener?.stopAccepting();
    this.#http.drain();
  }

  *sheddable(): Generator<Shed> {
    yield* this.#http.sheddable();
    yield* this.#listener?.sheddable() ?? [];
  }

  /** Resolves when the connections that are open now have closed. */
  async whenIdle(): Promise<void> {
    await this.#listener?.whenIdle();
  }

  close(): void {
    this.#http.close('proxy is shutting down');
    this.#listener?.close();
  }

  #isMeantForService(socket: Socket): boolean {
    if (this.#snapshot?.Registration?.Proxy.Mode !== 'transparent' || this.#config === undefined) return true;
    try {
      const port = this.#context.loadOriginalDestination()(socket)?.port ?? socket.localPort;
      return port === socket.localPort || port === this.#config.applicationPort;
    } catch {
      // Transparent mode is not available, which is logged elsewhere, and the sidecar works as in direct mode.
      return true;
    }
  }

  #createListener({ host, port, maxConnections }: Pick<PublicListenerConfig, 'host' | 'port' | 'maxConnections'>): PublicListener {
    const handshakeTimeoutMs = (): number => this.#config?.handshakeTimeoutMs ?? DEFAULTS.handshakeTimeoutMs;
    const context = { ...this.#inbound, http: this.#http };
    const handshakes = this.#context.counters.open(`handshakes of ${context.service}`);
    return new PublicListener({ purpose: 'public', host, port, maxConnections, handshakes, handshakeTimeoutMs }, context, this.#mesh);
  }
}

function localApplication(config: PublicListenerConfig | undefined, clock: Clock): ApplicationTarget {
  const { applicationHost: host = '', applicationPort: port = 0, applicationSocketPath: path, localConnectTimeoutMs = 0 } = config ?? {};
  return applicationAt({ host, port, ...(path !== undefined && { path }) }, localConnectTimeoutMs, clock);
}

function hasExtensions(snapshot: ProxySnapshot | undefined): boolean {
  return (snapshot?.Registration?.Proxy.EnvoyExtensions ?? []).length > 0;
}
