import type { Socket } from 'node:net';
import type { GatewaySnapshot, ProxySnapshot } from '@lictor/protocol/internal';
import { clusterOfServerName } from '../../observe/envoy-labels.ts';
import type { ServiceContext } from '../../runtime/service-context.ts';
import type { Gateway, GatewayPlan } from '../gateway.ts';
import { relayConnection } from '../relay-connection.ts';
import { ExportedServices } from './exported-services.ts';
import { SniRouter, type SniTarget } from './sni-router.ts';
import { TargetDialer } from './target-dialer.ts';

interface MeshTarget extends SniTarget {
  /** Absent for an exported HTTP service, which the gateway serves itself instead of relaying the connection. */
  readonly dialer?: TargetDialer;
}

/**
 * Routes connections by their SNI name without decrypting them, so that the two sidecars verify each other. It terminates TLS only for HTTP
 * services that are exported to cluster peers.
 */
export class MeshGateway implements Gateway {
  readonly #context: ServiceContext;
  readonly #router: SniRouter<MeshTarget>;
  readonly #exported: ExportedServices;

  constructor(context: ServiceContext) {
    this.#context = context;
    this.#router = new SniRouter(context, 'mesh_gateway_local');
    this.#exported = new ExportedServices(context, this.#router.log);
  }

  update(_snapshot: ProxySnapshot, { Addresses, Passthroughs, Exports = [], Problems = [] }: GatewaySnapshot): GatewayPlan {
    const targets = new Map<string, MeshTarget>();
    for (const target of Passthroughs) {
      const dialer = this.#router.targets.get(target.ServerName)?.dialer ?? new TargetDialer(this.#context, target.ServerName);
      dialer.update(target);
      targets.set(target.ServerName, { dialer, accept: (socket) => this.#passThrough(socket, target.ServerName, dialer) });
    }
    for (const { ServerNames, Upstream } of Exports) {
      for (const name of ServerNames) targets.set(name, { accept: (socket) => this.#exported.accept(socket, Upstream) });
    }
    this.#exported.update(Exports);
    this.#router.targets = targets;
    return { listeners: this.#router.listenersAt(Addresses), problems: Problems };
  }

  #passThrough(socket: Socket, to: string, dialer: TargetDialer): undefined {
    const counted = this.#context.telemetry.streams.accept(statPrefixOf(to));
    counted.attempt(clusterOfServerName(to));
    relayConnection(socket, { to, transport: 'tls', counted, dial: (done) => dialer.dial(done) }, this.#context, this.#router.log);
  }
}

/**
 * Returns Envoy's stat prefix for a target. The SNI name shows whether the target is another datacenter, an exported service or a local
 * one.
 */
function statPrefixOf(serverName: string): string {
  if (serverName.startsWith('*.')) return 'mesh_gateway_remote';
  return /\.external\.[^.]+\.consul$/.test(serverName) ? 'mesh_gateway_local_peered' : 'mesh_gateway_local';
}
