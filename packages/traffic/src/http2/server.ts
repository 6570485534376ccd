import type { IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import type { Duplex } from 'node:stream';
import type { Clock, Timer } from '@lictor/protocol';
import {
  type Caller,
  type HttpFailure,
  type HttpHandler,
  type HttpRequest,
  RequestNotes,
  type ServedConnection,
} from '../http/exchange.ts';
import { removeHeader } from '../http/headers.ts';
import { type LocalReply, replyLocally } from '../http/local-reply.ts';
import { decodeFields, isTooLarge } from './fields.ts';
import { ServerExchange } from './server-exchange.ts';
import { SESSION_OPTIONS, startSession, watchClosingSession } from './session.ts';
import { ignoreError, isOpen } from './stream.ts';

export interface Http2ServerOptions {
  readonly clock: Clock;
  /** How long the connection may stay without a request. The default is one hour, and 0 means no limit. */
  readonly idleTimeoutMs?: number;
  /** What has been read from the socket already. */
  readonly firstBytes?: Buffer;
}

export const DEFAULT_IDLE_TIMEOUT_MS = 3_600_000;
/** How long a client has to close a drained connection after its last response. */
const CLOSE_TIMEOUT_MS = 15_000;
/** Limits rapid resets (CVE-2023-44487). The rate is per second, and above Node's, since a sidecar passes on the cancellations of many clients. */
const SERVER_OPTIONS = { ...SESSION_OPTIONS, streamResetBurst: 2048, streamResetRate: 512 };
const CANCELLED: HttpFailure = { kind: 'cancelled', reason: 'the client has reset the stream or closed the connection' };

/** Serves HTTP/2 on a connection whose client begins with the preface. */
export function serveHttp2(socket: Duplex, caller: Caller, handler: HttpHandler, options: Http2ServerOptions): ServedConnection {
  return new ServerConnection(socket, caller, handler, options);
}

class ServerConnection implements ServedConnection {
  readonly #socket: Duplex;
  readonly #session: ServerHttp2Session;
  readonly #caller: Caller;
  readonly #handler: HttpHandler;
  readonly #clock: Clock;
  readonly #idleTimeoutMs: number;
  readonly #exchanges = new Set<ServerExchange>();
  #idleTimer: Timer | undefined;

  constructor(socket: Duplex, caller: Caller, handler: HttpHandler, options: Http2ServerOptions) {
    this.#socket = socket;
    this.#caller = caller;
    this.#handler = handler;
    this.#clock = options.clock;
    this.#idleTimeoutMs = options.idleTimeoutMs ?? DEFAULT_IDLE_TIMEOUT_MS;
    if (options.firstBytes !== undefined) socket.unshift(options.firstBytes);
    this.#session = process.getBuiltinModule('node:http2').performServerHandshake(socket, SERVER_OPTIONS);
    this.#session.on('error', ignoreError);
    this.#session.on('stream', (stream, head, _flags, fields) => this.#accept(stream, head, fields));
    socket.once('close', () => this.#idleTimer?.cancel());
    startSession(this.#session, socket, this.#clock);
    this.#restartIdleTimer();
  }

  drain(): void {
    watchClosingSession(this.#session, this.#socket, this.#clock);
    this.#session.close();
    this.#restartIdleTimer();
  }

  close(reason: string): void {
    for (const exchange of this.#exchanges) exchange.fail({ kind: 'cancelled', reason });
    this.#socket.destroy();
  }

  #accept(stream: ServerHttp2Stream, head: IncomingHttpHeaders, fields: readonly string[]): void {
    stream.on('error', ignoreError);
    if (!isOpen(stream) || this.#socket.destroyed) return;
    const request: HttpRequest = {
      method: head[':method'] ?? '',
      target: head[':path'] ?? '',
      authority: head[':authority'] ?? head.host ?? '',
      headers: decodeFields(fields),
      hasBody: !stream.endAfterHeaders,
      upgrade: '',
      version: 'HTTP/2',
      caller: this.#caller,
      notes: new RequestNotes(),
    };
    const exchange = new ServerExchange(stream, request, this.#clock);
    this.#exchanges.add(exchange);
    this.#restartIdleTimer();
    // After a reset without an error code, a paused stream would not close until its body has been read.
    stream.on('aborted', () => exchange.fail(CANCELLED));
    stream.on('close', () => {
      this.#exchanges.delete(exchange);
      this.#restartIdleTimer();
      exchange.fail(CANCELLED);
    });

    const refusal = refusalOf(request, fields);
    if (refusal !== undefined) {
      replyLocally(request, exchange, refusal);
      return;
    }
    if (head.expect?.toLowerCase() === '100-continue') {
      removeHeader(request.headers, 'expect');
      stream.additionalHeaders({ ':status': 100 });
    }
    exchange.start(request, this.#handler);
  }

  #restartIdleTimer(): void {
    this.#idleTimer?.cancel();
    this.#idleTimer = undefined;
    if (this.#exchanges.size > 0 || this.#socket.destroyed) return;
    if (this.#session.closed || this.#session.destroyed)
      this.#idleTimer = this.#clock.setTimer(CLOSE_TIMEOUT_MS, () => this.#socket.destroy());
    else if (this.#idleTimeoutMs > 0) this.#idleTimer = this.#clock.setTimer(this.#idleTimeoutMs, () => this.drain());
  }
}

/** Finds what nghttp2 lets through and no handler should see. */
function refusalOf({ method, target, authority }: HttpRequest, fields: readonly string[]): LocalReply | undefined {
  // Node applies the limit only after the client has acknowledged it.
  if (isTooLarge(fields)) return { status: 431, reason: 'the headers of the request are too large' };
  if (method === 'CONNECT') return { status: 405, reason: 'CONNECT is not supported' };
  if (!target.startsWith('/') && !(target === '*' && method === 'OPTIONS')) return { status: 400, reason: 'the path must begin with "/"' };
  if (authority.includes('@')) return { status: 400, reason: 'the authority must not name a user' };
  return undefined;
}
