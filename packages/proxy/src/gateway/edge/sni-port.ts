import type { Socket } from 'node:net';
import { messageOf } from '@lictor/base';
import type { Warn } from '@lictor/mesh/internal';
import type { EdgeListener, IssuedCert, ProxySnapshot } from '@lictor/protocol/internal';
import type { ServiceContext } from '../../runtime/service-context.ts';
import { retireConnections } from '../listener-set.ts';
import type { Drainable } from '../gateway.ts';
import { SniRouter, type SniTarget } from '../sni/sni-router.ts';
import { EdgePort, revisionOf } from './edge-port.ts';

const CLOSED: SniTarget = { accept: (socket) => void socket.destroy() };

interface NamedPort extends SniTarget {
  readonly port: EdgePort;
  readonly open: Map<Socket, Drainable | undefined>;
}

/** Serves a port whose listeners differ by their TLS server names. A change of one of them leaves the connections of the others alone. */
export class SniPort {
  readonly #context: ServiceContext;
  readonly #router: SniRouter<SniTarget>;
  /** The keys consist of the server name and the revision. */
  #ports = new Map<string, NamedPort>();

  constructor(context: ServiceContext) {
    this.#context = context;
    this.#router = new SniRouter(context, 'api_gateway');
  }

  update({ ByServerName = [] }: EdgeListener, leaf: IssuedCert, snapshot: ProxySnapshot, warn: Warn): void {
    const former = this.#ports;
    const targets = new Map(ByServerName.map(({ ServerName }) => [ServerName, CLOSED]));
    this.#ports = new Map();
    for (const listener of ByServerName.filter(({ Protocol, Service }) => Protocol !== 'tcp' || Service !== '')) {
      const key = `${listener.ServerName} ${revisionOf(listener)}`;
      const named = former.get(key) ?? trackConnections(new EdgePort(this.#context, listener.Port));
      try {
        named.port.update(listener, leaf, snapshot, warn);
        this.#ports.set(key, named);
        targets.set(listener.ServerName, named);
      } catch (error) {
        warn(`${listener.ServerName} at port ${listener.Port} stays closed: ${messageOf(error)}`);
      }
    }
    this.#router.targets = targets;
    const { deps, drainTimeoutMs } = this.#context;
    for (const [key, { open }] of former) if (!this.#ports.has(key)) retireConnections(open, deps.clock, drainTimeoutMs);
  }

  /** Reads the certificate files again, and returns whether any of them has changed. */
  reloadFiles(): boolean {
    return [...this.#ports.values()].map(({ port }) => port.reloadFiles()).includes(true);
  }

  accept(socket: Socket): Drainable {
    return this.#router.accept(socket);
  }
}

function trackConnections(port: EdgePort): NamedPort {
  const open: NamedPort['open'] = new Map();
  const accept = (socket: Socket): Drainable | undefined => {
    socket.once('close', () => open.delete(socket));
    return open.set(socket, port.accept(socket)).get(socket);
  };
  return { port, open, accept };
}
