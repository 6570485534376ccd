import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import { SliceQueue, WriteBatch } from '@lictor/base/system';
import type { Clock } from '@lictor/protocol';
import { DirectConnection, type DirectOptions } from './connection.ts';
import { LastLines } from './last-lines.ts';

/** Takes the connections that only ask for kept answers. */
export interface ReaderLender {
  /**
   * Hears that the last `streak` requests of a connection all had kept answers, of which `count` are new.
   * @param readmit serves a connection that comes back
   */
  offer(connection: DirectConnection, streak: number, count: number, readmit: Readmit): void;
}

export type Readmit = (socket: Socket, unread: Buffer) => void;

export interface DirectDeps extends Pick<DirectOptions, 'maxHeaderBytes' | 'serve'> {
  readonly clock: Clock;
  readonly lender: ReaderLender | undefined;
}

/** Takes the connections of an HTTP or HTTPS server before its parser does, and gives back those that need it. */
export class DirectConnections {
  readonly #connections = new Set<DirectConnection>();

  /** The server must have no other listener for new connections yet than its parser's. */
  constructor(server: Server, { maxHeaderBytes, serve, clock, lender }: DirectDeps) {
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
    const readmit: Readmit = (socket, unread) => this.#add(socket, lending).continueWith(unread);
    const lending: DirectOptions = { ...options, onStreak: lender && ((...streak) => lender.offer(...streak, readmit)) };
    // Node can move neither the state of TLS nor a Unix socket to another thread.
    server
      .removeAllListeners(event)
      .on(event, (socket: Socket) => this.#add(socket, isTls || socket.remoteAddress === undefined ? options : lending));
  }

  closeIdle(): void {
    for (const connection of this.#connections) connection.closeIfIdle();
  }

  closeAll(): void {
    for (const connection of this.#connections) connection.destroy();
  }

  #add(socket: Socket, options: DirectOptions): DirectConnection {
    // An HTTPS server would close its side together with the client's.
    socket.allowHalfOpen = true;
    const connection: DirectConnection = new DirectConnection(socket, options, () => this.#connections.delete(connection));
    this.#connections.add(connection);
    return connection;
  }
}
