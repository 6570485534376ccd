import { type Logger, messageOf } from '@lictor/base';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import type { ProxyOptions } from '../options.ts';
import type { ServiceContext } from '../runtime/service-context.ts';
import { EdgeGateway } from './edge/edge-gateway.ts';
import type { Gateway, GatewayPlan } from './gateway.ts';
import { ListenerSet } from './listener-set.ts';
import { MeshGateway } from './sni/mesh-gateway.ts';
import { TerminatingGateway } from './sni/terminating-gateway.ts';

type CreateGateway = (context: ServiceContext, options: ProxyOptions) => Gateway;

/** The gateways that the built-in proxy runs, by the kind of their registration. */
const GATEWAY_KINDS: Readonly<Record<string, CreateGateway>> = {
  'ingress-gateway': (context) => new EdgeGateway(context),
  'api-gateway': (context) => new EdgeGateway(context),
  'mesh-gateway': (context) => new MeshGateway(context),
  'terminating-gateway': (context, options) => new TerminatingGateway(context, options),
};

/** Runs the gateway of the registered kind, and keeps the listeners of its plan open. In a sidecar it stays idle and has no listeners. */
export class GatewayHost {
  readonly listeners: ListenerSet;
  readonly #context: ServiceContext;
  readonly #options: ProxyOptions;
  readonly #logger: Logger;
  #running: { readonly kind: string; readonly gateway: Gateway } | undefined;
  #plan: GatewayPlan = { listeners: [], problems: [] };

  constructor(context: ServiceContext, options: ProxyOptions) {
    this.#context = context;
    this.#options = options;
    this.#logger = context.deps.logger.named('gateway');
    this.listeners = new ListenerSet(context, this.#logger, () => context.registry.suspension);
    context.mesh.observe({
      onSuspended: (closesStreams) => (closesStreams ? this.listeners.closeConnections() : this.listeners.drainConnections()),
    });
  }

  /** Computes the plan for a snapshot, and drains the listeners that are no longer in it. `open` opens the new ones. */
  update(snapshot: ProxySnapshot): void {
    if (snapshot.Gateway === undefined) return;
    const known = new Set(this.#plan.problems);
    try {
      const plan = this.#gatewayOf(snapshot.Registration?.Kind ?? '').update(snapshot, snapshot.Gateway);
      this.#plan = { ...plan, problems: [...new Set([...plan.problems, ...(snapshot.Gateway.Problems ?? [])])] };
    } catch (error) {
      this.#plan = { ...this.#plan, problems: [messageOf(error)] };
    }
    for (const problem of this.#plan.problems) if (!known.has(problem)) this.#logger.error('unusable configuration', { problem });
    this.listeners.update(this.#plan.listeners);
  }

  /**
   * Opens the listeners that are not open yet. A listener that fails does not keep the others from opening.
   * @throws Error when a gateway that is starting can open none of its listeners, or is of an unknown kind
   */
  async open(): Promise<void> {
    await this.listeners.open();
    if (this.#context.isReady) return;
    const errors = this.#running === undefined ? this.#plan.problems : this.listeners.reports().map((report) => report.Error);
    if (errors.length > 0 && !errors.includes('')) throw new Error(errors.join('; '));
  }

  tick(): void {
    const { snapshot } = this.#context;
    if (snapshot !== undefined) this.#running?.gateway.tick?.(() => this.update(snapshot));
    if (this.#context.isReady) void this.open();
  }

  close(): void {
    this.listeners.close();
    this.#running?.gateway.close?.();
  }

  #gatewayOf(kind: string): Gateway {
    const create = GATEWAY_KINDS[kind];
    if (create === undefined) throw new Error(`the built-in proxy cannot run the kind ${kind}`);
    this.#running ??= { kind, gateway: create(this.#context, this.#options) };
    if (this.#running.kind !== kind) throw new Error(`the kind has changed to ${kind}: restart the proxy`);
    this.#context.gatewayReport ??= () => ({
      Kind: kind,
      Listeners: this.listeners.reports(),
      Problems: this.#plan.problems,
    });
    return this.#running.gateway;
  }
}
