import type { Socket } from 'node:net';
import type { Clock, Timer } from '@lictor/base';
import type { Dial, HttpFailure, HttpHandler, HttpPool } from '../http/exchange.ts';
import { DISCARD } from '../http/local-reply.ts';
import { type ConnectionOwner, Http1ClientConnection, invalidRequest } from './client-connection.ts';
import { Http1ClientExchange } from './client-exchange.ts';

export interface Http1PoolOptions {
  readonly clock: Clock;
  /** The most connections that the pool opens. Default: no limit, so every request in progress gets a connection. */
  readonly maxConnections?: number | undefined;
  /** How many requests may wait because `maxConnections` is reached. The default is 1024, as in Envoy. */
  readonly maxPendingRequests?: number | undefined;
}

const MAX_PENDING_REQUESTS = 1024;
/** A dial that takes less than the minimum is too cheap to postpone. The maximum limits the delay where the network makes dials slow. */
const DIAL_PAUSE = { minMs: 2, maxMs: 10 };

/** Sends requests over HTTP/1.1 connections that it opens on demand and keeps alive. It never pipelines. */
export function createHttp1Pool(dial: Dial, options: Http1PoolOptions): HttpPool {
  return new Pool(dial, options);
}

class Pool implements HttpPool, ConnectionOwner {
  readonly #dial: Dial;
  readonly #clock: Clock;
  readonly #maxConnections: number;
  readonly #maxPendingRequests: number;
  readonly #connections = new Set<Http1ClientConnection>();
  /** A stack: the most recently used connection is reused first, so that the surplus of a burst stays idle and expires. */
  readonly #idle: Http1ClientConnection[] = [];
  /** The requests without a connection, oldest first. The oldest gets the next connection, whether that is new or has become idle. */
  readonly #waiting = new Set<Http1ClientExchange>();
  #idleTurns = 0;
  #dials = 0;
  #lastDialMs = 0;
  #dialPause: Timer | undefined;
  #retirements = 0;
  #closedReason: string | undefined;

  constructor(dial: Dial, { clock, maxConnections, maxPendingRequests }: Http1PoolOptions) {
    this.#dial = dial;
    this.#clock = clock;
    this.#maxConnections = maxConnections ?? Number.POSITIVE_INFINITY;
    this.#maxPendingRequests = maxPendingRequests ?? MAX_PENDING_REQUESTS;
  }

  readonly handle: HttpHandler = (request, response) => {
    let exchange: Http1ClientExchange;
    try {
      exchange = new Http1ClientExchange(request, response, this.#withdraw);
    } catch (error) {
      response.abort(invalidRequest(error));
      return DISCARD;
    }
    const connection = this.#takeIdle();
    if (connection === undefined) this.#enqueue(exchange);
    else connection.send(exchange);
    return exchange;
  };

  retire(): void {
    this.#retirements++;
    for (const exchange of this.#waiting) exchange.isRetired = true;
    for (const connection of this.#connections) connection.isReusable = false;
    for (const connection of this.#idle.splice(0)) connection.close('retired');
  }

  close(reason: string): void {
    this.#closedReason = reason;
    this.#dialPause?.cancel();
    this.#idle.length = 0;
    this.#failWaiting(this.#waiting.size, { kind: 'cancelled', reason });
    for (const connection of this.#connections) connection.abort({ kind: 'cancelled', reason });
  }

  onIdle(connection: Http1ClientConnection): void {
    connection.idleTurn = ++this.#idleTurns;
    const next = this.#firstWaiting();
    if (next === undefined) {
      connection.beginIdle();
      this.#idle.push(connection);
    } else {
      this.#waiting.delete(next);
      connection.send(next);
    }
  }

  /**
   * A firewall or the server may have dropped the connection while it was idle. Connections that have been idle even longer are then gone
   * too, and each of them would fail one more request.
   */
  onUnanswered({ idleTurn }: Http1ClientConnection): void {
    const older = this.#idle.splice(0, this.#idle.findLastIndex((idle) => idle.idleTurn < idleTurn) + 1);
    for (const connection of older) connection.close('a more recently used connection was not answered');
  }

  onClosed(connection: Http1ClientConnection): void {
    this.#connections.delete(connection);
    const at = this.#idle.indexOf(connection);
    if (at >= 0) this.#idle.splice(at, 1);
    this.#dialAsNeeded();
  }

  readonly #withdraw = (exchange: Http1ClientExchange): void => {
    this.#waiting.delete(exchange);
  };

  #takeIdle(): Http1ClientConnection | undefined {
    for (let connection = this.#idle.pop(); connection !== undefined; connection = this.#idle.pop()) {
      if (!connection.hasExpired) return connection;
      connection.close('idle timeout');
    }
    return undefined;
  }

  #firstWaiting(): Http1ClientExchange | undefined {
    return this.#waiting.size === 0 ? undefined : this.#waiting.values().next().value;
  }

  #enqueue(exchange: Http1ClientExchange): void {
    if (this.#closedReason !== undefined) {
      exchange.fail({ kind: 'connect', reason: this.#closedReason });
    } else if (this.#connections.size + this.#waiting.size >= this.#maxConnections + this.#maxPendingRequests) {
      exchange.fail({ kind: 'overflow', reason: `the limit of ${this.#maxPendingRequests} pending requests is reached` });
    } else {
      this.#waiting.add(exchange);
      this.#dialAsNeeded();
    }
  }

  /**
   * A TLS handshake delays the requests beside it, each of which would start another handshake. So while one dial is in progress, further
   * requests first wait for a busy connection, for about as long as a dial takes.
   */
  #dialAsNeeded(mayPause = true): void {
    while (this.#dials < this.#waiting.size && this.#connections.size + this.#dials < this.#maxConnections) {
      if (mayPause && this.#dials > 0 && this.#connections.size > 0 && this.#lastDialMs >= DIAL_PAUSE.minMs) return this.#dialAfterPause();
      const retirements = this.#retirements;
      const startedMs = this.#clock.monotonic();
      this.#dials++;
      this.#dial((outcome) => {
        this.#dials--;
        this.#lastDialMs = this.#clock.monotonic() - startedMs;
        if ('kind' in outcome) this.#onDialFailed(outcome);
        else this.#onConnected(outcome, retirements !== this.#retirements);
        this.#dialAsNeeded();
      });
    }
  }

  #dialAfterPause(): void {
    this.#dialPause ??= this.#clock.setTimer(Math.min(this.#lastDialMs, DIAL_PAUSE.maxMs), () => {
      this.#dialPause = undefined;
      this.#dialAsNeeded(false);
    });
  }

  /** A connection that was being opened when the pool was retired may only serve a request that was already waiting then. */
  #onConnected(socket: Socket, isRetired: boolean): void {
    const connection = new Http1ClientConnection(socket, this.#clock, this);
    this.#connections.add(connection);
    if (this.#closedReason !== undefined || (isRetired && this.#firstWaiting()?.isRetired !== true)) connection.close('retired');
    else this.onIdle(connection);
  }

  /** When the pool has no working connection, the queued requests fail at once instead of waiting for one connect timeout after another. */
  #onDialFailed(failure: HttpFailure): void {
    const withoutDial = this.#waiting.size - this.#dials;
    if (withoutDial > 0) this.#failWaiting(this.#connections.size === 0 ? withoutDial : 1, failure);
  }

  #failWaiting(count: number, failure: HttpFailure): void {
    const failed = this.#waiting.values().take(count).toArray();
    for (const exchange of failed) this.#waiting.delete(exchange);
    for (const exchange of failed) exchange.fail(failure);
  }
}
