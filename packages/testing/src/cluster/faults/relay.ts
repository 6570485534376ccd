import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { Clock } from '@lictor/base';
import { resetSocket } from '@lictor/base/system';
import { type ConnectionLinks, RelayedConnection } from './relayed-connection.ts';

/**
 * Relays the connections of one agent to a port of another on loopback, with the faults of the links between them. Unlike in a network, a
 * new connection through a cut link is accepted, and then nothing arrives.
 */
export class Relay {
  readonly port: number;
  readonly #target: number;
  readonly #links: ConnectionLinks;
  readonly #clock: Clock;
  readonly #connections = new Set<RelayedConnection>();
  readonly #server: Server;
  readonly #unsubscribe: readonly (() => void)[];

  /** @param port The relay's own port on 127.0.0.1. @param target The port that it connects to */
  constructor(port: number, target: number, links: ConnectionLinks, clock: Clock) {
    this.port = port;
    this.#target = target;
    this.#links = links;
    this.#clock = clock;
    this.#server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => this.#accept(socket));
    this.#unsubscribe = [links.forward, links.backward].map((link) => link.onChange(() => this.#resetIfRefusing()));
  }

  async start(): Promise<void> {
    this.#server.listen(this.port, '127.0.0.1');
    await once(this.#server, 'listening');
  }

  async stop(): Promise<void> {
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
    for (const connection of this.#connections) connection.reset();
    if (!this.#server.listening) return;
    this.#server.close();
    await once(this.#server, 'close');
  }

  #accept(caller: Socket): void {
    if (this.#links.forward.faults.isRefusing) {
      caller.on('error', () => undefined);
      resetSocket(caller);
      return;
    }
    const callee = connect({ port: this.#target, host: '127.0.0.1', allowHalfOpen: true, noDelay: true });
    const connection = new RelayedConnection(caller, callee, this.#links, this.#clock);
    this.#connections.add(connection);
    void connection.closed.then(() => this.#connections.delete(connection));
  }

  #resetIfRefusing(): void {
    if (!this.#links.forward.faults.isRefusing) return;
    for (const connection of this.#connections) connection.reset();
  }
}
