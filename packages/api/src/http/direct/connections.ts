import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import type { Clock } from '@lictor/base';
import { SliceQueue, WriteBatch } from '@lictor/base/system';
import { DirectConnection, type DirectOptions } from './connection.ts';

export interface DirectDeps extends Pick<DirectOptions, 'maxHeaderBytes' | 'serve'> {
  readonly clock: Clock;
  /** Takes the connections that have chosen HTTP/2 in their TLS handshake. */
  readonly acceptHttp2: (socket: Socket) => void;
}

/** Takes the connections of an HTTP or HTTPS server before its parser does, and gives back those that need it. */
export class DirectConnections {
  readonly #connections = new Set<DirectConnection>();

  /** The server must have no other listener for new connections yet than its parser's. */
  constructor(server: Server, { maxHeaderBytes, serve, clock, acceptHttp2 }: DirectDeps) {
    // A test by `instanceof` would load node:tls, which an agent without HTTPS does not need.
    const isTls = 'setSecureContext' in server;
    const event = isTls ? 'secureConnection' : 'connection';
    const parsers = server.listeners(event);
    const lastLines = new LastLines(clock, server.keepAliveTimeout);
    const options: DirectOptions = {
      maxHeaderBytes,
      serve,
      writes: new WriteBatch(),
      firstRequestMs: server.headersTimeout,
      keepAliveMs: server.keepAliveTimeout,
      handOver: (socket) => parsers.forEach((parser) => parser.call(server, socket)),
      handOvers: new SliceQueue(clock),
      lastLines: (isLast) => lastLines.of(isLast),
    };
    server.removeAllListeners(event).on(event, (socket: Socket) => {
      // A TCP socket that has been reset has no remote address, and would pass for a Unix socket. Node remembers an address once it is read.
      if (socket.remoteAddress === undefined && socket.localAddress !== undefined) socket.destroy();
      else if ('alpnProtocol' in socket && socket.alpnProtocol === 'h2') acceptHttp2(socket);
      else this.#add(socket, options);
    });
  }

  closeIdle(): void {
    for (const connection of this.#connections) connection.closeIfIdle();
  }

  closeAll(): void {
    for (const connection of this.#connections) connection.destroy();
  }

  #add(socket: Socket, options: DirectOptions): void {
    // An HTTPS server would close its side together with the client's.
    socket.allowHalfOpen = true;
    const connection: DirectConnection = new DirectConnection(socket, options, () => this.#connections.delete(connection));
    this.#connections.add(connection);
  }
}

/** Makes the lines that end the head of an answer as `node:http` does: the date, the connection's headers and the empty line. */
class LastLines {
  readonly #clock: Clock;
  readonly #keepAliveLines: string;
  #second = Number.NaN;
  #dateLine = '';

  constructor(clock: Clock, keepAliveMs: number) {
    this.#clock = clock;
    this.#keepAliveLines = `Connection: keep-alive\r\nKeep-Alive: timeout=${keepAliveMs / 1000}\r\n\r\n`;
  }

  /** @param isLast is true when the connection closes after the answer */
  of(isLast: boolean): string {
    const second = Math.floor(this.#clock.now() / 1000);
    if (second !== this.#second) {
      this.#second = second;
      this.#dateLine = `Date: ${new Date(second * 1000).toUTCString()}\r\n`;
    }
    return this.#dateLine + (isLast ? 'Connection: close\r\n\r\n' : this.#keepAliveLines);
  }
}
