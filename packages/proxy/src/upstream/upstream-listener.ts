import { createServer, type Server, type Socket } from 'node:net';
import { joinHostPort } from '@lictor/base';
import type { Logger, Timer } from '@lictor/protocol';
import type { HttpHandler } from '@lictor/traffic';
import {
  boundPort,
  type ChainUpstream,
  type Dialed,
  type OpenStream,
  REFUSAL,
  type Refusal,
  relay,
  type Relay,
  SocketEnd,
  StreamFailure,
  type StreamRegistry,
  unavailable,
} from '@lictor/traffic/internal';
import { type AccessLog, type AccessRecord, startStopwatch } from '../observe/access-log.ts';
import type { ListenerStats } from '../observe/listener-stats.ts';
import type { CountedStream } from '../observe/stream-metrics.ts';
import { allClosed } from '../sockets/all-closed.ts';
import type { ListenerAddress, ListeningSockets } from '../sockets/listening-sockets.ts';
import type { Shed } from '../sockets/shed.ts';
import { type AcceptedStream, Connector, type ConnectorDeps } from './connector.ts';
import { HttpConnections } from './http-connections.ts';
import { UpstreamEnd } from './upstream-end.ts';

export interface UpstreamListenerOptions extends ListenerAddress {
  readonly destination: string;
  readonly maxConnections: number;
  /** How long a new connection is held while the listener has no route yet. */
  holdTimeoutMs(): number;
  /** The timeout for all connection attempts together. When undefined, the resolver's `ConnectTimeout` applies to each attempt. */
  connectTimeoutMs(): number | undefined;
  /** Called when a stream finds no usable instance, so that a prepared query can be executed again early. */
  onNoInstance(): void;
}

/** How a listener serves its connections: by a request handler for an HTTP destination, or by dialling an upstream for a TCP one. */
export type UpstreamRoute = HttpHandler | ChainUpstream;

export interface UpstreamContext extends ConnectorDeps {
  readonly registry: StreamRegistry;
  readonly stats: ListenerStats;
  readonly logger: Logger;
  readonly maxHeaderBytes?: () => number | undefined;
  /** Counts a new TCP stream in the metrics that have Envoy's names. */
  countStream(): CountedStream;
  accessLog(): AccessLog | undefined;
}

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
    return this.http.sheddable((socket) => this.#listening?.moveOn?.(this.#options, socket) === true);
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
    const { maxConnections } = this.#options;
    const refusal = this.#sockets.size >= maxConnections ? `${maxConnections} connections are open` : this.#context.registry.suspension;
    if (refusal !== undefined) {
      this.#context.logger.error('connection refused', { error: refusal });
      socket.destroy();
      return;
    }
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    if (this.#listening?.handOff?.(this.#options, socket) === true) return;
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
    if (typeof this.#route !== 'function') return this.#relay(new SocketEnd(socket), this.#route, this.#startRecord(socket));
    const served = this.http.serve(socket, this.#route);
    if (this.#listening === undefined) served.drain();
  }

  #relay(application: SocketEnd, upstream: ChainUpstream | undefined, report: ReportOutcome): void {
    const { transport, registry, stats, logger } = this.#context;
    const destination = this.#options.destination;
    const counted = this.#context.countStream();
    let connected: Dialed<AcceptedStream> | undefined;
    let cancel = (): void => undefined;
    let stream: OpenStream | undefined;
    const onClosed = (error?: Error): void => {
      cancel();
      if (connected !== undefined) {
        connected.release();
        stats.closed(running.counters);
        counted.closed();
      }
      if (stream !== undefined) registry.remove(stream);
      if (connected !== undefined && error instanceof StreamFailure && error.refusal.code === REFUSAL.denied) {
        logger.error('connection revoked', { upstream: destination, reason: error.message });
      } else if (error !== undefined) logger.debug('connection failed', { upstream: destination, error: error.message });
      report(error === undefined ? 'closed' : 'failed', error?.message ?? '', connected, running);
    };
    const end = new UpstreamEnd();
    const running: Relay = relay(application, end, onClosed);
    const onFailed = (refusal: Refusal): void => {
      if (end.isClosed) return;
      this.#options.onNoInstance();
      stats.failed();
      // A denial is not counted as a failed connect, because the instance was reached.
      if (refusal.code !== REFUSAL.denied) counted.failed();
      logger.error('failed to dial', { upstream: destination, error: refusal.reason });
      end.fail(refusal);
    };
    if (upstream === undefined) return onFailed(unavailable(transport.refusal() ?? 'the instances are not known yet'));
    if (upstream.isEmpty) this.#options.onNoInstance();
    cancel = upstream.dial(new Connector(end, counted, this.#options.connectTimeoutMs(), this.#context), (outcome) => {
      if ('code' in outcome) return onFailed(outcome);
      connected = outcome;
      const { peer, authenticatedMs } = outcome.connection;
      stream = { direction: 'upstream', peer, authenticatedMs, close: (reason) => running.abort({ code: REFUSAL.reset, reason }) };
      registry.add(stream);
      stats.opened(running.counters);
      counted.opened(running.counters);
      end.accept();
    });
  }

  #startRecord(socket: Socket): ReportOutcome {
    const accessLog = this.#context.accessLog();
    if (accessLog === undefined) return () => undefined;
    const stopwatch = startStopwatch(this.#context.clock);
    const from = joinHostPort(socket.remoteAddress ?? '', socket.remotePort ?? 0);
    return (outcome, reason, connected, running) =>
      accessLog({
        startedMs: stopwatch.startedMs,
        durationMs: stopwatch.elapsedMs(),
        direction: 'upstream',
        peer: connected?.connection.peer.uri ?? '',
        from,
        to: connected?.host.address ?? '',
        transport: connected?.connection.transport ?? 'tls',
        rxBytes: running?.counters.forward ?? 0,
        txBytes: running?.counters.backward ?? 0,
        outcome,
        reason,
      });
  }
}

type ReportOutcome = (outcome: AccessRecord['outcome'], reason: string, connected?: Dialed<AcceptedStream>, running?: Relay) => void;
