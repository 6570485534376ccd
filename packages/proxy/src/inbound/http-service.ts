import type { Duplex } from 'node:stream';
import type { Clock, Timer } from '@lictor/base';
import { isHttpLike } from '@lictor/mesh/internal';
import type { InboundSnapshot, ProxySnapshot } from '@lictor/protocol/internal';
import {
  type Caller,
  failureReply,
  GuardedExchange,
  type HttpHandler,
  type HttpLayer,
  InboundSettings,
  type ServedConnection,
  serveHttp,
  stack,
  timeoutLayer,
} from '@lictor/traffic/internal';
import { maxRequestHeaderBytes } from '../config/header-limit.ts';
import { countersOf } from '../observe/listener-stats.ts';
import type { Shed } from '../sockets/shed.ts';
import { Application } from './application.ts';
import type { InboundContext } from './context.ts';

export type CountedSocket = Duplex & { readonly bytesRead: number; readonly bytesWritten: number };

interface Connection {
  readonly served: ServedConnection;
  readonly caller: Caller;
  readonly openedMs: number;
  ageTimer?: Timer | undefined;
}

/** Connections end early by up to this fraction of their maximum age, so that clients that connected together do not reconnect together. */
const AGE_JITTER = 0.1;

/** Serves the connections of a service whose protocol is `http`, `http2` or `grpc`. */
export class HttpService {
  readonly #context: InboundContext;
  readonly #settings: InboundSettings;
  readonly #application: Application;
  readonly #connections = new Set<Connection>();
  readonly #handle: HttpHandler;
  #toApplication: HttpHandler;
  #protocol = 'tcp';
  #maxAgeMs = 0;
  #maxHeaderBytes: number | undefined;

  /** @param observe The outermost layer, for metrics, traces and the access log */
  constructor(context: InboundContext, observe: HttpLayer) {
    this.#context = context;
    this.#settings = new InboundSettings(context.logger);
    this.#application = new Application(context);
    this.#toApplication = this.#application.handle;
    this.#handle = stack([observe, context.rules.layer], (request, response) => this.#toApplication(request, response));
  }

  /** Whether new connections are served as HTTP. */
  get isEnabled(): boolean {
    return isHttpLike(this.#protocol);
  }

  /** The protocol that callers should choose in the TLS handshake. */
  get alpn(): string {
    return this.isEnabled && this.#protocol !== 'http' ? 'h2' : 'http/1.1';
  }

  update(snapshot: ProxySnapshot): void {
    const { Inbound } = snapshot;
    this.#protocol = Inbound.Protocol;
    this.#maxHeaderBytes = maxRequestHeaderBytes(Inbound.Config);
    if (this.isEnabled) this.#application.update(this.#protocol);
    else this.drain();
    this.#toApplication = stack(this.#timeoutsOf(Inbound), this.#application.handle);
    const maxAgeMs = this.#settings.durationMs(Inbound, 'max_connection_age');
    if (maxAgeMs === this.#maxAgeMs) return;
    this.#maxAgeMs = maxAgeMs;
    for (const connection of this.#connections) this.#limitAge(connection);
  }

  /**
   * Serves HTTP on a paused socket. Intentions are applied to each request, not to the connection, so a denied caller gets a 403 with the
   * reason.
   */
  serve(socket: CountedSocket, caller: Caller): void {
    const { clock, registry, stats } = this.#context;
    const served = serveHttp(socket, caller, this.#handle, { clock, maxHeaderBytes: () => this.#maxHeaderBytes });
    const connection: Connection = { served, caller, openedMs: clock.monotonic() };
    const close = (reason: string): void => served.close(reason);
    const { peer } = caller;
    const stream =
      peer === undefined ? { close } : ({ direction: 'inbound', peer, isHttp: true, authenticatedMs: clock.now(), close } as const);
    const counters = countersOf(socket);
    this.#connections.add(connection);
    registry.add(stream);
    stats.opened(counters);
    this.#limitAge(connection);
    socket.once('close', () => {
      connection.ageTimer?.cancel();
      this.#connections.delete(connection);
      registry.remove(stream);
      stats.closed(counters);
    });
    if (this.#context.isDraining()) served.drain();
  }

  /** Drains the connections whose caller's certificate has expired. Called every few seconds. */
  tick(): void {
    const nowMs = this.#context.clock.now();
    for (const { caller, served } of this.#connections) if (nowMs > (caller.peer?.validUntilMs ?? nowMs)) served.drain();
  }

  /** Ends the open connections gracefully, after their requests in progress have finished. */
  drain(): void {
    for (const { served } of this.#connections) served.drain();
  }

  *sheddable(): Generator<Shed> {
    for (const { served } of this.#connections) yield () => served.drain();
  }

  close(reason: string): void {
    for (const { served } of this.#connections) served.close(reason);
    this.#application.close(reason);
  }

  #timeoutsOf(inbound: InboundSnapshot): HttpLayer[] {
    const { clock } = this.#context;
    const idleMs = this.#settings.number(inbound, 'local_idle_timeout_ms');
    const requestMs = this.#settings.number(inbound, 'local_request_timeout_ms');
    return [
      ...(idleMs > 0 ? [timeoutLayer({ requestMs: Infinity, idleMs }, clock)] : []),
      ...(requestMs > 0 ? [requestTimeoutLayer(requestMs, clock)] : []),
    ];
  }

  #limitAge(connection: Connection): void {
    const { clock, random } = this.#context;
    connection.ageTimer?.cancel();
    if (this.#maxAgeMs === 0) return;
    const endMs = connection.openedMs + this.#maxAgeMs * (1 - AGE_JITTER * random.float());
    connection.ageTimer = clock.setTimer(Math.max(0, endMs - clock.monotonic()), () => connection.served.drain());
  }
}

/** Limits the time from the end of a request to the end of its response, as Envoy does. Upgraded connections have no limit. */
function requestTimeoutLayer(timeoutMs: number, clock: Clock): HttpLayer {
  const reply = failureReply({ kind: 'timeout', reason: `local application: no complete response within ${timeoutMs} ms` });
  return (next) => (request, response) => {
    if (request.upgrade !== '') return next(request, response);
    let timer: Timer | undefined;
    const exchange = new GuardedExchange(request, response, () => timer?.cancel());
    exchange.onRequestEnd = () => {
      timer = clock.setTimer(timeoutMs, () => exchange.refuse(reply, 'timeout'));
    };
    if (!request.hasBody) exchange.onRequestEnd();
    exchange.start(next);
    return exchange.body;
  };
}
