import { messageOf } from '@lictor/base';
import type { GatewayAddress, GatewaySnapshot, ProxySnapshot } from '@lictor/protocol/internal';
import { type HttpHandler, replyLocally, serveHttp } from '@lictor/traffic/internal';
import { proxyState } from '../../observe/status.ts';
import type { ServiceContext } from '../../runtime/service-context.ts';
import type { Gateway, GatewayPlan, ListenerPlan } from '../gateway.ts';
import { EdgePort, revisionOf } from './edge-port.ts';
import { SniPort } from './sni-port.ts';

const READINESS_IDLE_TIMEOUT_MS = 30_000;
const ANONYMOUS_CALLER = { host: '', port: 0, peer: undefined };

/** An ingress or API gateway. The servers compile both kinds into the same list of listeners, so one class runs both. */
export class EdgeGateway implements Gateway {
  readonly #context: ServiceContext;
  /**
   * The handler of each listener, keyed by the listener's revision. A listener keeps its handler for as long as its revision is unchanged.
   */
  #ports = new Map<string, EdgePort | SniPort>();
  #planned: { readonly inputs: readonly unknown[]; readonly plan: GatewayPlan } | undefined;

  constructor(context: ServiceContext) {
    this.#context = context;
  }

  /**
   * Reuses the last plan when its inputs are unchanged. Most snapshots change only endpoints, which the handlers look up for each request.
   */
  update(snapshot: ProxySnapshot, gateway: GatewaySnapshot): GatewayPlan {
    const inputs = [gateway, snapshot.Mesh, snapshot.Inbound];
    if (this.#planned?.inputs.every((input, at) => input === inputs[at]) !== true)
      this.#planned = { inputs, plan: this.#plan(snapshot, gateway) };
    return this.#planned.plan;
  }

  tick(replan: () => void): void {
    if (![...this.#ports.values()].map((port) => port.reloadFiles()).includes(true)) return;
    this.#planned = undefined;
    replan();
  }

  #plan(snapshot: ProxySnapshot, { Edge, Addresses }: GatewaySnapshot): GatewayPlan {
    if (Edge === undefined) throw new Error('the agent is too old to configure this gateway');
    const problems = new Set(Edge.Problems);
    const former = this.#ports;
    this.#ports = new Map();
    const listeners = Edge.Listeners.flatMap((listener): ListenerPlan[] => {
      const revision = revisionOf(listener);
      const port =
        former.get(revision) ?? (listener.ByServerName ? new SniPort(this.#context) : new EdgePort(this.#context, listener.Port));
      try {
        port.update(listener, Edge.Leaf, snapshot, (problem) => void problems.add(problem));
      } catch (error) {
        problems.add(`port ${listener.Port} stays closed: ${messageOf(error)}`);
        return [];
      }
      this.#ports.set(revision, port);
      const name = listener.Service || listener.Protocol;
      return Addresses.map(({ Host }) => ({ name, host: Host, port: listener.Port, revision, accept: (socket) => port.accept(socket) }));
    });
    const unusedAddresses = Addresses.filter(({ Port }) => Port > 0 && Edge.Listeners.every((listener) => listener.Port !== Port));
    const ready = snapshot.Registration?.Kind === 'ingress-gateway' ? readinessListeners(unusedAddresses, this.#context) : [];
    return { listeners: [...listeners, ...ready], problems: [...problems] };
  }
}

/**
 * Serves `/ready` on an ingress gateway's registered port, as Envoy does. The gateway's health check connects to that port, which belongs
 * to none of the configured listeners.
 */
function readinessListeners(addresses: readonly GatewayAddress[], context: ServiceContext): readonly ListenerPlan[] {
  const { clock } = context.deps;
  const handle: HttpHandler = (request, response) => {
    if (request.target !== '/ready') return replyLocally(request, response, { status: 404, reason: 'this port serves GET /ready' });
    const state = proxyState(context, clock.now());
    return replyLocally(request, response, { status: state === 'ready' ? 200 : 503, reason: state });
  };
  const accept: ListenerPlan['accept'] = (socket) =>
    serveHttp(socket, ANONYMOUS_CALLER, handle, { clock, idleTimeoutMs: READINESS_IDLE_TIMEOUT_MS });
  return addresses.map(({ Host, Port }) => ({ name: 'ready', host: Host, port: Port, accept }));
}
