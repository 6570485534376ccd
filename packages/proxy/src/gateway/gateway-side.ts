import { joinHostPort, type ProxySnapshot } from '@lictor/protocol';
import { messageOf } from '@lictor/traffic';
import { maxInboundConnections } from '../config/from-registration.ts';
import { RateLimitedLog } from '../observe/rate-limited-log.ts';
import { DEFAULT_DRAIN_TIMEOUT_MS, type ProxyOptions } from '../options.ts';
import type { ServiceContext } from '../runtime/service-context.ts';
import type { Gateway, GatewayPlan } from './gateway.ts';
import { GatewayListener, type GatewayListenerDeps } from './gateway-listener.ts';
import { GATEWAY_KINDS } from './kinds.ts';

/** Keeps the listeners open that a gateway's plan asks for. In a sidecar it has none. */
export class GatewaySide {
  readonly #context: ServiceContext;
  readonly #options: ProxyOptions;
  readonly #deps: GatewayListenerDeps;
  readonly #byAddress = new Map<string, GatewayListener>();
  /** Listeners that accept no more, each with a promise that resolves when its last connection has closed. */
  readonly #draining = new Map<GatewayListener, Promise<void>>();
  #running: { readonly kind: string; readonly gateway: Gateway } | undefined;
  #plan: GatewayPlan = { listeners: [], problems: [] };
  #isStopped = false;

  constructor(context: ServiceContext, options: ProxyOptions) {
    this.#context = context;
    this.#options = options;
    context.mesh.observe({ onSuspended: (closesStreams) => this.#tokenRefused(closesStreams) });
    const logger = context.deps.logger.named('gateway');
    this.#deps = {
      clock: context.deps.clock,
      drainTimeoutMs: options.drainTimeoutMs ?? DEFAULT_DRAIN_TIMEOUT_MS,
      logger,
      rateLimitedLog: new RateLimitedLog(logger, context.deps.clock),
      stats: context.inboundStats,
      reasonToRefuse: (open) =>
        open >= maxInboundConnections(context.snapshot?.Inbound.Config) ? `${open} connections are open` : context.registry.suspension,
    };
  }

  get connections(): number {
    return this.#listeners().reduce((sum, listener) => sum + listener.report().Connections, 0);
  }

  /** Makes the plan for a snapshot, and closes the listeners that it lacks. `open` opens the new ones. */
  update(snapshot: ProxySnapshot): void {
    if (snapshot.Gateway === undefined) return;
    const known = new Set(this.#plan.problems);
    try {
      const plan = this.#gatewayOf(snapshot.Registration?.Kind ?? '').update(snapshot, snapshot.Gateway);
      this.#plan = { ...plan, problems: [...new Set([...plan.problems, ...(snapshot.Gateway.Problems ?? [])])] };
    } catch (error) {
      this.#plan = { ...this.#plan, problems: [messageOf(error)] };
    }
    for (const problem of this.#plan.problems) if (!known.has(problem)) this.#deps.logger.error('unusable configuration', { problem });
    if (!this.#isStopped) this.#follow(this.#plan);
  }

  /**
   * Opens the listeners that are not open. One that fails holds up no other.
   * @throws Error when a gateway that is starting can open none of its listeners, or is of an unknown kind
   */
  async open(): Promise<void> {
    await Promise.all(this.#byAddress.values().map((listener) => listener.open()));
    if (this.#context.isReady) return;
    const errors = this.#running === undefined ? this.#plan.problems : [...this.#byAddress.values()].map((each) => each.report().Error);
    if (errors.length > 0 && !errors.includes('')) throw new Error(errors.join('; '));
  }

  tick(): void {
    const { snapshot } = this.#context;
    if (snapshot !== undefined) this.#running?.gateway.tick?.(() => this.update(snapshot));
    if (this.#context.isReady) void this.open();
  }

  stopAccepting(): void {
    this.#isStopped = true;
    this.#follow({ listeners: [], problems: [] });
  }

  async whenDrained(): Promise<void> {
    await Promise.all(this.#draining.values());
  }

  close(): void {
    this.stopAccepting();
    for (const listener of this.#listeners()) listener.closeConnections();
    this.#running?.gateway.close?.();
  }

  #tokenRefused(closesStreams: boolean): void {
    for (const listener of this.#listeners()) {
      if (closesStreams) listener.closeConnections();
      else listener.drainConnections();
    }
  }

  #gatewayOf(kind: string): Gateway {
    const create = GATEWAY_KINDS[kind];
    if (create === undefined) throw new Error(`the built-in proxy cannot run the kind ${kind}`);
    this.#running ??= { kind, gateway: create(this.#context, this.#options) };
    if (this.#running.kind !== kind) throw new Error(`the kind has changed to ${kind}: restart the proxy`);
    this.#context.gatewayReport ??= () => ({
      Kind: kind,
      Listeners: [...this.#byAddress.values()].map((listener) => listener.report()),
      Problems: this.#plan.problems,
    });
    return this.#running.gateway;
  }

  #follow({ listeners }: GatewayPlan): void {
    const wanted = new Map(listeners.map((plan) => [joinHostPort(plan.host, plan.port), plan]));
    for (const [address, listener] of this.#byAddress) {
      if (wanted.has(address)) continue;
      this.#byAddress.delete(address);
      this.#draining.set(listener, this.#drain(listener));
    }
    for (const [address, plan] of wanted) {
      const listener = this.#byAddress.get(address);
      if (listener === undefined) this.#byAddress.set(address, new GatewayListener(plan, this.#deps));
      else listener.follow(plan);
    }
  }

  async #drain(listener: GatewayListener): Promise<void> {
    await listener.stopAccepting();
    this.#draining.delete(listener);
  }

  #listeners(): readonly GatewayListener[] {
    return [...this.#byAddress.values(), ...this.#draining.keys()];
  }
}
