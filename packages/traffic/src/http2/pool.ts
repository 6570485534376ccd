import type { Socket } from 'node:net';
import type { Clock } from '@lictor/base';
import type { Dial, HttpFailure, HttpHandler, HttpPool } from '../http/exchange.ts';
import { DISCARD, type LocalReply, replyLocally } from '../http/local-reply.ts';
import { TransientMap } from '../http/transient-map.ts';
import { ClientConnection } from './client-connection.ts';
import { ClientExchange, type ExchangeOwner } from './client-exchange.ts';
import { encodeFields } from './core/encode-fields.ts';

export interface Http2PoolOptions {
  readonly clock: Clock;
  readonly scheme: 'http' | 'https';
  /** The most requests in progress, counted over all connections and including those that wait for one. The default is 16,384. */
  readonly maxConcurrentRequests?: number;
  /**
   * Whether a request that the server has not processed, because of a GOAWAY or REFUSED_STREAM, is sent again. Until their responses begin,
   * bodies of up to 4 MiB are kept for this, and 64 MiB in all. The default is false, for callers that would rather try another server.
   */
  readonly repeatsRefused?: boolean;
  /** Called when the pool replaces a connection on which the server has stopped answering. Default: connections are not probed. */
  readonly onSilent?: () => void;
}

const DEFAULT_MAX_CONCURRENT_REQUESTS = 16_384;
const MAX_POOL_REPLAY_BYTES = 64 * 1024 * 1024;
/** Servers refuse a request without an authority, which a client of HTTP/1.0 may leave out. */
const DEFAULT_AUTHORITY = 'localhost:80';
// These are local replies and not failures, because a client's mistake must not count against the server's health.
const NO_UPGRADE: LocalReply = { status: 400, reason: 'upgrades such as WebSocket need a service with the protocol "http"' };
const BAD_HEAD: LocalReply = { status: 400, reason: 'the headers of the request are malformed or too large for HTTP/2' };

/** Sends requests over one HTTP/2 connection, and opens another only when all present ones are at the server's limit of streams. */
export function createHttp2Pool(dial: Dial, options: Http2PoolOptions): HttpPool {
  return new Http2Pool(dial, options);
}

class Http2Pool implements HttpPool, ExchangeOwner {
  readonly clock: Clock;
  readonly repeatsRefused: boolean;
  spareReplayBytes = MAX_POOL_REPLAY_BYTES;
  readonly #dial: Dial;
  readonly #options: Http2PoolOptions;
  readonly #connections = new Set<ClientConnection>();
  readonly #exchanges = new TransientMap<ClientExchange, true>();
  /** The exchanges that have no stream yet, oldest first. */
  readonly #waiting = new Set<ClientExchange>();
  /** The connection that is being opened. There is only one at a time, because it may have room for all waiting requests. */
  #attempt: { isRetired: boolean; connection?: ClientConnection } | undefined;
  #closed: HttpFailure | undefined;

  constructor(dial: Dial, options: Http2PoolOptions) {
    this.#dial = dial;
    this.#options = options;
    this.clock = options.clock;
    this.repeatsRefused = options.repeatsRefused ?? false;
  }

  readonly handle: HttpHandler = (request, response) => {
    const { scheme, maxConcurrentRequests = DEFAULT_MAX_CONCURRENT_REQUESTS } = this.#options;
    if (this.#closed !== undefined || this.#exchanges.size >= maxConcurrentRequests) {
      response.abort(this.#closed ?? { kind: 'overflow', reason: `the limit of ${maxConcurrentRequests} concurrent requests is reached` });
      return DISCARD;
    }
    if (request.upgrade !== '') return replyLocally(request, response, NO_UPGRADE);
    const authority = request.authority || DEFAULT_AUTHORITY;
    const fields = encodeFields(
      [':method', request.method, ':scheme', scheme, ':authority', authority, ':path', request.target],
      request.headers,
    );
    if (fields === undefined) return replyLocally(request, response, BAD_HEAD);

    const exchange = new ClientExchange(request, fields, response, this);
    this.#exchanges.set(exchange, true);
    this.enqueue(exchange);
    return exchange;
  };

  retire(): void {
    if (this.#attempt !== undefined) this.#attempt.isRetired = true;
    for (const connection of this.#connections) if (connection !== this.#attempt?.connection) connection.retire();
  }

  close(reason: string): void {
    this.#closed = { kind: 'connect', reason };
    this.#failWaiting(this.#closed);
    for (const [exchange] of this.#exchanges) exchange.fail({ kind: 'reset', reason });
    for (const connection of this.#connections) connection.close();
  }

  onOver(exchange: ClientExchange): void {
    this.#exchanges.delete(exchange);
    this.#waiting.delete(exchange);
  }

  enqueue(exchange: ClientExchange): void {
    if (this.#waiting.size === 0) for (const connection of this.#connections) if (connection.hasRoom) return connection.send(exchange);
    this.#waiting.add(exchange);
    this.#sendWaiting();
    this.#maybeConnect();
  }

  #sendWaiting(): void {
    for (const connection of this.#connections) {
      for (const exchange of this.#waiting) {
        if (!connection.hasRoom) break;
        this.#waiting.delete(exchange);
        connection.send(exchange);
      }
    }
  }

  #maybeConnect(): void {
    if (this.#waiting.size > 0) this.#connect();
  }

  #connect(): void {
    if (this.#attempt !== undefined) return;
    this.#attempt = { isRetired: false };
    this.#dial((outcome) => {
      if ('kind' in outcome) this.#settle(outcome);
      else if (this.#closed !== undefined) outcome.destroy();
      else if (outcome.destroyed) this.#settle({ kind: 'connect', reason: 'the connection closed as soon as it was made' });
      else this.#adopt(outcome);
    });
  }

  #adopt(socket: Socket): void {
    const onSettled = (failure?: HttpFailure): void => {
      if (failure !== undefined || connection.hasRoom) return this.#settle(failure);
      // The server allows no streams. The waiting requests fail, because dialling again would loop for ever.
      connection.retire();
      this.#settle({ kind: 'refused', reason: 'the server accepts no streams' });
    };
    const { onSilent } = this.#options;
    // The replacement is dialled without waiting for a request, because it shows whether the server or only the connection is gone.
    const replace = (): void => {
      onSilent?.();
      this.#connect();
    };
    const connection = new ClientConnection(socket, this.clock, onSettled, onSilent && replace);
    if (this.#attempt !== undefined) this.#attempt.connection = connection;
    this.#connections.add(connection);
    socket.once('close', () => this.#connections.delete(connection));
  }

  /** Ends the attempt to connect. A connection that was retired meanwhile still serves the requests that have waited for it. */
  #settle(failure: HttpFailure | undefined): void {
    this.#sendWaiting();
    if (this.#attempt?.isRetired === true) this.#attempt.connection?.retire();
    this.#attempt = undefined;
    if (failure === undefined) this.#maybeConnect();
    else this.#failWaiting(failure);
  }

  #failWaiting(failure: HttpFailure): void {
    // The set is copied first: a caller may retry at once, and that new request must wait for the next connection instead of failing here.
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const exchange of waiting) exchange.fail(failure);
  }
}
