import { createServer, type Server, type Socket } from 'node:net';
import type { Clock, Logger, Timer } from '@lictor/protocol';
import {
  boundPort,
  type HttpHandler,
  listen,
  type OpenStream,
  REFUSAL,
  type Relay,
  relay,
  SocketEnd,
  StreamFailure,
  type StreamRegistry,
} from '@lictor/traffic';
import { type AccessLog, type AccessRecord, startStopwatch } from '../observe/access-log.ts';
import type { ListenerStats } from '../observe/listener-stats.ts';
import type { Connected, Connector } from './connector.ts';
import { HttpConnections } from './http-connections.ts';
import { UpstreamEnd } from './upstream-end.ts';

export interface UpstreamListenerOptions {
  readonly host: string;
  readonly port: number;
  readonly destination: string;
  readonly maxConnections: number;
  connectTimeoutMs(): number;
}

export interface UpstreamContext {
  readonly connector: Connector;
  readonly registry: StreamRegistry;
  readonly stats: ListenerStats;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly maxHeaderBytes?: () => number | undefined;
  accessLog(): AccessLog | undefined;
}

/** Accepts the local application's connections in clear text and passes each, or each of its requests, to an instance of the destination. */
export class UpstreamListener {
  readonly http: HttpConnections;
  readonly #options: UpstreamListenerOptions;
  readonly #context: UpstreamContext;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  /** Connections that came before the destination's protocol was known. */
  readonly #held = new Map<Socket, Timer>();
  #route: HttpHandler | 'tcp' | undefined;

  constructor(options: UpstreamListenerOptions, context: UpstreamContext) {
    this.#options = options;
    this.#context = context;
    this.http = new HttpConnections(context.clock, context.stats, context.maxHeaderBytes);
    this.#server = createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true }, (socket) => this.#onConnection(socket));
  }

  /** Resolves when it accepts connections. @throws the error of listen(2) */
  listen(): Promise<void> {
    return listen(this.#server, this.#options, this.#context.logger);
  }

  get port(): number {
    return boundPort(this.#server, this.#options.port);
  }

  /** Sets how new connections are served. HTTP connections of the former route are drained; relayed ones stay as they are. */
  setRoute(route: HttpHandler | 'tcp'): void {
    if (route === this.#route) return;
    this.#route = route;
    this.http.drain();
    for (const socket of this.#held.keys()) this.#release(socket, this.#options.connectTimeoutMs());
  }

  stopAccepting(): void {
    this.#server.close();
    this.http.drain();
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
    if (this.#route === undefined) this.#hold(socket);
    else this.#serve(socket, this.#options.connectTimeoutMs());
  }

  /** Relaying an HTTP connection would take all its requests past the routes, so it waits. The connector reports a timeout. */
  #hold(socket: Socket): void {
    socket.on('error', () => undefined);
    this.#held.set(
      socket,
      this.#context.clock.setTimer(this.#options.connectTimeoutMs(), () => this.#release(socket, 0)),
    );
  }

  #release(socket: Socket, connectTimeoutMs: number): void {
    this.#held.get(socket)?.cancel();
    this.#held.delete(socket);
    if (!socket.destroyed) this.#serve(socket, connectTimeoutMs);
  }

  #serve(socket: Socket, connectTimeoutMs: number): void {
    if (typeof this.#route !== 'function') return this.#relay(new SocketEnd(socket), connectTimeoutMs, this.#startRecord(socket));
    const served = this.http.serve(socket, this.#route);
    if (!this.#server.listening) served.drain();
  }

  #relay(application: SocketEnd, connectTimeoutMs: number, report: ReportOutcome): void {
    const { connector, registry, stats, logger } = this.#context;
    const destination = this.#options.destination;
    let connected: Connected | undefined;
    let stream: OpenStream | undefined;
    const onClosed = (error?: Error): void => {
      if (connected !== undefined) {
        connector.countStream(connected.instance, false);
        stats.closed(running.counters);
      }
      if (stream !== undefined) registry.remove(stream);
      if (error instanceof StreamFailure && error.refusal.code === REFUSAL.denied) {
        logger.error('connection revoked', { upstream: destination, reason: error.message });
      } else if (error !== undefined) logger.debug('connection failed', { upstream: destination, error: error.message });
      report(error === undefined ? 'closed' : 'failed', error?.message ?? '', connected, running);
    };
    const end = new UpstreamEnd();
    const running: Relay = relay(application, end, onClosed);
    connector.connect(connectTimeoutMs, {
      end,
      onConnected: (present) => {
        connected = present;
        const { peer, authenticatedMs } = present;
        stream = { direction: 'upstream', peer, authenticatedMs, close: (reason) => running.abort({ code: REFUSAL.reset, reason }) };
        connector.countStream(present.instance, true);
        registry.add(stream);
        stats.opened(running.counters);
      },
      onFailed: (refusal) => {
        stats.failed();
        logger.error('failed to dial', { upstream: destination, error: refusal.reason });
        end.fail(refusal);
      },
    });
  }

  #startRecord(socket: Socket): ReportOutcome {
    const accessLog = this.#context.accessLog();
    if (accessLog === undefined) return () => undefined;
    const stopwatch = startStopwatch(this.#context.clock);
    const from = `${socket.remoteAddress ?? ''}:${socket.remotePort ?? 0}`;
    return (outcome, reason, connected, running) =>
      accessLog({
        startedMs: stopwatch.startedMs,
        durationMs: stopwatch.elapsedMs(),
        direction: 'upstream',
        peer: connected?.peer.uri ?? '',
        from,
        to: connected === undefined ? '' : `${connected.instance.host}:${connected.instance.port}`,
        transport: connected?.transport ?? 'tls',
        rxBytes: running?.counters.forward ?? 0,
        txBytes: running?.counters.backward ?? 0,
        outcome,
        reason,
      });
  }
}

type ReportOutcome = (outcome: AccessRecord['outcome'], reason: string, connected?: Connected, running?: Relay) => void;
