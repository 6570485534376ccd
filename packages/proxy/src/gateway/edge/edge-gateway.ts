import { messageOf } from '@lictor/base';
import type { EdgeListener, GatewaySnapshot, ProxySnapshot } from '@lictor/protocol/internal';
import type { ServiceContext } from '../../runtime/service-context.ts';
import type { Gateway, GatewayPlan, ListenerPlan } from '../gateway.ts';
import { EdgePort } from './edge-port.ts';
import { readinessListeners } from './readiness.ts';

/** An ingress or API gateway. The servers have brought both kinds into one form. */
export class EdgeGateway implements Gateway {
  readonly #context: ServiceContext;
  /** By `revisionOf`. */
  #ports = new Map<string, EdgePort>();
  #planned: { readonly inputs: readonly unknown[]; readonly plan: GatewayPlan } | undefined;

  constructor(context: ServiceContext) {
    this.#context = context;
  }

  /** Most snapshots only change endpoints, which the handlers follow by themselves. */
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
      const port = former.get(revision) ?? new EdgePort(this.#context);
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
    const spare = Addresses.filter(({ Port }) => Port > 0 && Edge.Listeners.every((listener) => listener.Port !== Port));
    const ready = snapshot.Registration?.Kind === 'ingress-gateway' ? readinessListeners(spare, this.#context) : [];
    return { listeners: [...listeners, ...ready], problems: [...problems] };
  }
}

/** What an open connection cannot follow. One without TLS, in particular, must not reach the routes of a listener that has got TLS. */
function revisionOf({ Port, Service, TLS, Certificates }: EdgeListener): string {
  return JSON.stringify([Port, Service, Certificates.length > 0 && TLS]);
}
