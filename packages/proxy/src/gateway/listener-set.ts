import { joinHostPort, type Logger } from '@lictor/base';
import { maxInboundConnections } from '../config/from-registration.ts';
import { RateLimitedLog } from '../observe/rate-limited-log.ts';
import type { ListenerReport } from '../observe/status.ts';
import type { ServiceContext } from '../runtime/service-context.ts';
import type { Shed } from '../sockets/shed.ts';
import { GatewayListener, type GatewayListenerDeps } from './gateway-listener.ts';
import type { ListenerPlan } from './gateway.ts';

/** A set of listeners that snapshots add and remove: the listeners of a gateway, or the exposed paths of a sidecar. */
export class ListenerSet {
  readonly #deps: GatewayListenerDeps;
  readonly #byAddress = new Map<string, GatewayListener>();
  /** Listeners that have stopped accepting, each with a promise that resolves when its last connection has closed. */
  readonly #draining = new Map<GatewayListener, Promise<void>>();
  #isStopped = false;

  /** @param suspension Returns the reason while all new connections must be refused, and otherwise undefined */
  constructor(context: ServiceContext, logger: Logger, suspension?: () => string | undefined) {
    const { clock } = context.deps;
    this.#deps = {
      clock,
      drainTimeoutMs: context.drainTimeoutMs,
      logger,
      rateLimitedLog: new RateLimitedLog(logger, clock),
      sockets: context.sockets,
      stats: context.inboundStats,
      reasonToRefuse: (open) =>
        open >= maxInboundConnections(context.snapshot?.Inbound.Config) ? `${open} connections are open` : suspension?.(),
    };
  }

  get connections(): number {
    return this.#all().reduce((sum, listener) => sum + listener.report().Connections, 0);
  }

  reports(): ListenerReport[] {
    return [...this.#byAddress.values()].map((listener) => listener.report());
  }

  /** Applies the plans, and drains the listeners that are no longer among them. `open` opens the new ones. */
  update(plans: readonly ListenerPlan[]): void {
    if (this.#isStopped) return;
    const wanted = new Map(plans.map((plan) => [joinHostPort(plan.host, plan.port), plan]));
    for (const [address, listener] of this.#byAddress) {
      if (wanted.has(address)) continue;
      this.#byAddress.delete(address);
      this.#draining.set(listener, this.#drain(listener));
    }
    for (const [address, plan] of wanted) {
      const listener = this.#byAddress.get(address);
      if (listener === undefined) this.#byAddress.set(address, new GatewayListener(plan, this.#deps));
      else listener.update(plan);
    }
  }

  /** Opens the listeners that are not open yet. A listener that fails is logged, and does not keep the others from opening. */
  async open(): Promise<void> {
    await Promise.all(this.#byAddress.values().map((listener) => listener.open()));
  }

  stopAccepting(): void {
    this.update([]);
    this.#isStopped = true;
  }

  async whenDrained(): Promise<void> {
    await Promise.all(this.#draining.values());
  }

  *sheddable(): Generator<Shed> {
    for (const listener of this.#all()) yield* listener.sheddable();
  }

  drainConnections(): void {
    for (const listener of this.#all()) listener.drainConnections();
  }

  closeConnections(): void {
    for (const listener of this.#all()) listener.closeConnections();
  }

  close(): void {
    this.stopAccepting();
    this.closeConnections();
  }

  async #drain(listener: GatewayListener): Promise<void> {
    await listener.stopAccepting();
    this.#draining.delete(listener);
  }

  #all(): readonly GatewayListener[] {
    return [...this.#byAddress.values(), ...this.#draining.keys()];
  }
}
