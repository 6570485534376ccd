import type { Socket } from 'node:net';
import type { GatewaySnapshot, ProxySnapshot } from '@lictor/protocol';
import type { ServiceContext } from '../../runtime/service-context.ts';
import type { Gateway, GatewayPlan } from '../gateway.ts';
import { relayConnection } from '../relay-connection.ts';
import { SniRouter, type SniTarget } from './sni-router.ts';
import { TargetDialer } from './target-dialer.ts';

interface Passthrough extends SniTarget {
  readonly dialer: TargetDialer;
}

/** Passes connections on by their server name. It decrypts nothing, so the two sidecars still verify each other. */
export class MeshGateway implements Gateway {
  readonly #context: ServiceContext;
  readonly #router: SniRouter<Passthrough>;

  constructor(context: ServiceContext) {
    this.#context = context;
    this.#router = new SniRouter(context);
  }

  update(_snapshot: ProxySnapshot, { Addresses, Passthroughs }: GatewaySnapshot): GatewayPlan {
    const targets = new Map<string, Passthrough>();
    for (const target of Passthroughs) {
      const dialer = this.#router.targets.get(target.ServerName)?.dialer ?? new TargetDialer(this.#context);
      dialer.update(target);
      targets.set(target.ServerName, { dialer, accept: (socket) => this.#pass(socket, target.ServerName, dialer) });
    }
    this.#router.targets = targets;
    return { listeners: this.#router.listenersAt(Addresses), problems: [] };
  }

  #pass(socket: Socket, to: string, dialer: TargetDialer): undefined {
    relayConnection(socket, { to, transport: 'tls', dial: (done) => dialer.dial(done) }, this.#context, this.#router.log);
  }
}
