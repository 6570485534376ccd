import { createServer, type Server, type Socket } from 'node:net';
import { type Clock, joinHostPort, type Logger, messageOf, RateLimitedLog } from '@lictor/base';
import { boundPort } from '@lictor/traffic/internal';
import { maxInboundConnections } from '../config/from-registration.ts';
import { countersOf, type ListenerStats } from '../observe/listener-stats.ts';
import type { ListenerReport } from '../observe/status.ts';
import type { ServiceContext } from '../runtime/service-context.ts';
import { allClosed, type ListeningSockets } from '../sockets/listening-sockets.ts';
import type { Shed } from '../sockets/shed.ts';
import type { Drainable, ListenerPlan } from './gateway.ts';

interface GatewayListenerDeps {
  readonly clock: Clock;
  readonly drainTimeoutMs: number;
  readonly logger: Logger;
  readonly rateLimitedLog: RateLimitedLog;
  readonly sockets: ListeningSockets;
  readonly stats: ListenerStats;
  /** Returns why a new connection must be refused, or undefined to accept it. */
  reasonToRefuse(openConnections: number): string | undefined;
}

/** One address of a gateway or an exposed path, with the connections that it has accepted. */
class GatewayListener {
  readonly #deps: GatewayListenerDeps;
  readonly #server: Server;
  readonly #connections = new Map<Socket, Drainable | undefined>();
  #plan: ListenerPlan;
  #opening: Promise<void> | undefined;
  #isOpen = false;
  #error = '';

  constructor(plan: ListenerPlan, deps: GatewayListenerDeps) {
    this.#plan = plan;
    this.#deps = deps;
    this.#server = createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true }, (socket) => this.#accept(socket));
  }

  report(): ListenerReport {
    const Address = joinHostPort(this.#plan.host, boundPort(this.#server, this.#plan.port));
    return { Name: this.#plan.name, Address, Connections: this.#connections.size, Error: this.#error };
  }

  /** Serves new connections by this plan. Open connections are drained when the plan's revision has changed. */
  update(plan: ListenerPlan): void {
    if (plan.revision !== this.#plan.revision) retireConnections(this.#connections, this.#deps.clock, this.#deps.drainTimeoutMs);
    this.#plan = plan;
  }

  /**
   * Starts to listen unless the listener is already open. A failure is logged once, and stays in the report until a later call succeeds.
   */
  async open(): Promise<void> {
    if (!this.#isOpen) this.#opening ??= this.#listen().finally(() => (this.#opening = undefined));
    await this.#opening;
  }

  /** Frees the address at once, and resolves when the last connection has closed. */
  async stopAccepting(): Promise<void> {
    // Node never calls back from `listen` when the server is closed in the meantime, so a pending `listen` has to finish first.
    if (this.#opening !== undefined) await this.#opening;
    this.#deps.logger.info('listener stopped', { listener: this.#plan.name });
    retireConnections(this.#connections, this.#deps.clock, this.#deps.drainTimeoutMs);
    this.#server.close();
    await allClosed(this.#connections.keys());
  }

  *sheddable(): Generator<Shed> {
    for (const connection of this.#connections.values()) if (connection !== undefined) yield () => connection.drain();
  }

  closeConnections(): void {
    for (const socket of this.#connections.keys()) socket.destroy();
  }

  async #listen(): Promise<void> {
    const { logger, sockets } = this.#deps;
    try {
      await sockets.listen(this.#server, this.#plan, logger);
      this.#isOpen = true;
      this.#error = '';
      logger.info('Starting listener', { listener: this.#plan.name, bind_addr: this.report().Address });
    } catch (thrown) {
      const error = messageOf(thrown);
      if (error !== this.#error) logger.error('failed to start listener', { listener: this.#plan.name, error });
      this.#error = error;
    }
  }

  #accept(socket: Socket): void {
    const { stats, rateLimitedLog, sockets } = this.#deps;
    socket.on('error', () => undefined);
    const refusal = this.#deps.reasonToRefuse(this.#connections.size);
    if (refusal !== undefined) {
      socket.destroy();
      stats.refused();
      return rateLimitedLog.error('connection refused', { listener: this.#plan.name, error: refusal });
    }
    this.#connections.set(socket, undefined);
    socket.once('close', () => this.#connections.delete(socket));
    if (sockets.moveAccepted?.(this.#plan, socket) === true) return;
    const counters = countersOf(socket);
    stats.opened(counters);
    socket.once('close', () => stats.closed(counters));
    this.#connections.set(socket, this.#plan.accept(socket));
  }
}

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
    // 0.0.0.0 takes IPv6 too while the port is free there, so it is bound after the other addresses.
    const rank = (address: string): number => Number(address.startsWith('0.0.0.0:'));
    const ordered = [...this.#byAddress].sort(([a], [b]) => rank(a) - rank(b));
    await Promise.all(ordered.map(([, listener]) => listener.open()));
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
    for (const drain of this.sheddable()) drain();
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

/** Drains connections, and destroys any that are still open after the timeout. */
export function retireConnections(connections: ReadonlyMap<Socket, Drainable | undefined>, clock: Clock, timeoutMs: number): void {
  for (const [socket, connection] of connections) {
    const timer = clock.setTimer(timeoutMs, () => socket.destroy());
    socket.once('close', () => timer.cancel());
    connection?.drain();
  }
}
