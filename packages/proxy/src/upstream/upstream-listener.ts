import { createServer, type Server, type Socket } from 'node:net';
import type { Timer } from '@lictor/base';
import { boundPort, type ChainUpstream, type HttpHandler } from '@lictor/traffic/internal';
import { allClosed, type ListenerAddress, type ListeningSockets } from '../sockets/listening-sockets.ts';
import type { Shed } from '../sockets/shed.ts';
import { HttpConnections } from './http-connections.ts';
import { relayUpstream, type UpstreamContext } from './relay-upstream.ts';

export interface UpstreamListenerOptions extends ListenerAddress {
  readonly destination: string;
  /** The most connections that the application may have open. */
  maxConnections(): number;
  /** How long a new connection is held while the listener has no route yet. */
  holdTimeoutMs(): number;
  /** The timeout for all connection attempts together. When undefined, the resolver's `ConnectTimeout` applies to each attempt. */
  connectTimeoutMs(): number | undefined;
  /** Called when a stream finds no usable instance, so that a prepared query can be executed again early. */
  readonly onNoInstance: () => void;
}

/** How a listener serves its connections: by a request handler for an HTTP destination, or by dialling an upstream for a TCP one. */
export type UpstreamRoute = HttpHandler | ChainUpstream;

/** Accepts the local application's connections in clear text and passes each, or each of its requests, to an instance of the destination. */
export class UpstreamListener {
  readonly http: HttpConnections;
  readonly #options: UpstreamListenerOptions;
  readonly #context: UpstreamContext;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  /** Connections that arrived before the destination's protocol was known, each with the timer that ends its wait. */
  readonly #held = new Map<Socket, Timer>();
  #route: UpstreamRoute | undefined;
  /** Undefined before `listen` and after `stopAccepting`. */
  #listening: ListeningSockets | undefined;

  constructor(options: UpstreamListenerOptions, context: UpstreamContext) {
    this.#options = options;
    this.#context = context;
    this.http = new HttpConnections(context.clock, context.stats, context.maxHeaderBytes);
    this.#server = createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true }, (socket) => this.#onConnection(socket));
  }

  /** Resolves when the listener accepts connections. @throws the error of listen(2) */
  listen(sockets: ListeningSockets): Promise<void> {
    this.#listening = sockets;
    return sockets.listen(this.#server, this.#options, this.#context.logger);
  }

  get port(): number {
    return boundPort(this.#server, this.#options.port);
  }

  /** Sets how new connections are served. HTTP connections of the former route are drained; relayed ones stay as they are. */
  setRoute(route: UpstreamRoute): void {
    if (route === this.#route) return;
    this.#route = route;
    this.http.drain();
    for (const socket of this.#held.keys()) this.#release(socket);
  }

  stopAccepting(): void {
    this.#listening = undefined;
    this.#server.close();
    this.http.drain();
  }

  sheddable(): Iterable<Shed> {
    return this.http.sheddable((socket) => this.#listening?.moveIdle?.(this.#options, socket) === true);
  }

  /** Connections that wait for the first route do not count, so that a proxy which has never reached its agent stops at once. */
  get isIdle(): boolean {
    return this.#sockets.size === this.#held.size;
  }

  /** Resolves when the connections that are open now have closed. */
  whenIdle(): Promise<void> {
    return allClosed(this.#sockets);
  }

  close(): void {
    this.#server.close();
    for (const timer of this.#held.values()) timer.cancel();
    for (const socket of this.#sockets) socket.destroy();
  }

  #onConnection(socket: Socket): void {
    const maxConnections = this.#options.maxConnections();
    const refusal = this.#sockets.size >= maxConnections ? `${maxConnections} connections are open` : this.#context.registry.suspension;
    if (refusal !== undefined) {
      this.#context.logger.error('connection refused', { error: refusal });
      socket.destroy();
      return;
    }
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    if (this.#listening?.moveAccepted?.(this.#options, socket) === true) return;
    if (this.#route === undefined) this.#hold(socket);
    else this.#serve(socket);
  }

  /**
   * Holds a connection until the destination's protocol is known. If an HTTP connection were relayed as TCP, all its requests would bypass
   * the routes.
   */
  #hold(socket: Socket): void {
    socket.on('error', () => undefined);
    this.#held.set(
      socket,
      this.#context.clock.setTimer(this.#options.holdTimeoutMs(), () => this.#release(socket)),
    );
  }

  #release(socket: Socket): void {
    this.#held.get(socket)?.cancel();
    this.#held.delete(socket);
    if (!socket.destroyed) this.#serve(socket);
  }

  #serve(socket: Socket): void {
    if (typeof this.#route !== 'function') return this.#relay(socket, this.#route);
    const served = this.http.serve(socket, this.#route);
    if (this.#listening === undefined) served.drain();
  }

  #relay(socket: Socket, upstream: ChainUpstream | undefined): void {
    const { destination, onNoInstance } = this.#options;
    if (upstream?.isEmpty === true) onNoInstance();
    relayUpstream(
      socket,
      upstream,
      { destination, connectTimeoutMs: this.#options.connectTimeoutMs(), onFailed: onNoInstance },
      this.#context,
    );
  }
}
