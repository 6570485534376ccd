import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import { WriteBatch } from '@lictor/base/system';
import type { Clock } from '@lictor/protocol';
import { DirectConnection, type DirectOptions } from './connection.ts';

/** Takes the connections of an HTTP or HTTPS server before its parser does, and gives back those that need it. */
export class DirectConnections {
  readonly #connections = new Set<DirectConnection>();
  readonly #clock: Clock;
  readonly #keepAliveLines: string;
  #second = Number.NaN;
  #dateLine = '';

  /** The server must have no other listener for new connections yet than its parser's. */
  constructor(server: Server, { maxHeaderBytes, serve }: Pick<DirectOptions, 'maxHeaderBytes' | 'serve'>, clock: Clock) {
    this.#clock = clock;
    this.#keepAliveLines = `Connection: keep-alive\r\nKeep-Alive: timeout=${server.keepAliveTimeout / 1000}\r\n\r\n`;
    // A test by `instanceof` would load node:tls, which an agent without HTTPS does not need.
    const event = 'setSecureContext' in server ? 'secureConnection' : 'connection';
    const parsers = server.listeners(event);
    const options: DirectOptions = {
      maxHeaderBytes,
      serve,
      writes: new WriteBatch(),
      firstRequestMs: server.headersTimeout,
      keepAliveMs: server.keepAliveTimeout,
      handOver: (socket) => parsers.forEach((parser) => parser.call(server, socket)),
      lastLines: (isLast) => this.#date() + (isLast ? 'Connection: close\r\n\r\n' : this.#keepAliveLines),
    };
    server.removeAllListeners(event).on(event, (socket: Socket) => {
      const connection: DirectConnection = new DirectConnection(socket, options, () => this.#connections.delete(connection));
      this.#connections.add(connection);
    });
  }

  closeIdle(): void {
    for (const connection of this.#connections) connection.closeIfIdle();
  }

  closeAll(): void {
    for (const connection of this.#connections) connection.destroy();
  }

  #date(): string {
    const second = Math.floor(this.#clock.now() / 1000);
    if (second !== this.#second) {
      this.#second = second;
      this.#dateLine = `Date: ${new Date(second * 1000).toUTCString()}\r\n`;
    }
    return this.#dateLine;
  }
}
