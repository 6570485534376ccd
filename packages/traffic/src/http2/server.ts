import type { IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream, ServerOptions } from 'node:http2';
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
import { type HeaderLimit, MAX_HEADER_BYTES } from '../http/header-limits.ts';
import { removeHeader } from '../http/headers.ts';
import { type LocalReply, replyLocally } from '../http/local-reply.ts';
import { decodeFields, sizeOf } from './fields.ts';
import { ServerExchange } from './server-exchange.ts';
import { MAX_STREAMS, SESSION_OPTIONS, startSession, watchClosingSession } from './session.ts';
import { ignoreError, isOpen } from './stream.ts';
import type { ReceiveWindows } from './windows.ts';
import { Wire } from './wire.ts';

/** The options of `serveHttp`. They apply to HTTP/1 too, except for `maxStreams`. */
export interface Http2ServerOptions {
  /** The clock for all timeouts of the connection, usually `systemClock` of `@lictor/protocol/system`. */
  readonly clock: Clock;
  /** How long the connection stays open without a request, in milliseconds. The default is one hour, and 0 means no limit. */
  readonly idleTimeoutMs?: number;
  /**
   * Returns the limit for the names and values of a request's headers together, in bytes. The default is 96 KiB, or 64 KiB for the whole
   * head when `serveHttp` serves HTTP/1.
   */
  readonly maxHeaderBytes?: HeaderLimit | undefined;
  /** How many requests an HTTP/2 client may have in progress at a time. The default is 1,024, and `Infinity` means no limit. */
  readonly maxStreams?: number;
  /** Bytes that the caller has already read from the socket. Default: none. */
  readonly firstBytes?: Buffer;
}

export const DEFAULT_IDLE_TIMEOUT_MS = 3_600_000;
/** How long a client that does not answer PING may go on opening streams after the first GOAWAY. Envoy waits as long. */
const DRAIN_TIMEOUT_MS = 5000;
/**
 * A GOAWAY with the highest stream id and no error. `session.goaway` can send the same bytes, but Node ignores all new streams from then on,
 * which is what this frame is meant to avoid.
 */
const SHUTDOWN_NOTICE = Buffer.from([0, 0, 8, 7, 0, 0, 0, 0, 0, 0x7f, 0xff, 0xff, 0xff, 0, 0, 0, 0]);
/** How long a client has to close a drained connection after its last response. */
const CLOSE_TIMEOUT_MS = 15_000;
/** Limits rapid resets (CVE-2023-44487). The rate is per second, and above Node's, since a sidecar passes on the cancellations of many clients. */
const RESET_LIMITS = { streamResetBurst: 2048, streamResetRate: 512 };
/** Stream ids have 31 bits, so no connection reaches this number of streams. */
const UNLIMITED_STREAMS = 2 ** 31 - 1;
const CANCELLED: HttpFailure = { kind: 'cancelled', reason: 'the client has reset the stream or closed the connection' };

/** Serves HTTP/2 on a connection whose client begins with the preface. */
export function serveHttp2(socket: Duplex, caller: Caller, handler: HttpHandler, options: Http2ServerOptions): ServedConnection {
  return new ServerConnection(socket, caller, handler, options);
}

class ServerConnection implements ServedConnection {
  readonly #socket: Duplex;
  readonly #wire: Wire;
  readonly #windows: ReceiveWindows;
  readonly #session: ServerHttp2Session;
  readonly #caller: Caller;
  readonly #handler: HttpHandler;
  readonly #clock: Clock;
  readonly #idleTimeoutMs: number;
  readonly #maxHeaderBytes: HeaderLimit | undefined;
  readonly #exchanges = new Set<ServerExchange>();
  #idleTimer: Timer | undefined;
  #drainTimer: Timer | undefined;

  constructor(socket: Duplex, caller: Caller, handler: HttpHandler, options: Http2ServerOptions) {
    this.#socket = socket;
    this.#caller = caller;
    this.#handler = handler;
    this.#clock = options.clock;
    this.#idleTimeoutMs = options.idleTimeoutMs ?? DEFAULT_IDLE_TIMEOUT_MS;
    this.#maxHeaderBytes = options.maxHeaderBytes;
    this.#wire = new Wire(socket, options.firstBytes);
    this.#session = process.getBuiltinModule('node:http2').performServerHandshake(this.#wire, sessionOptionsOf(options));
    this.#session.on('error', ignoreError);
    this.#session.on('stream', (stream, head, _flags, fields) => this.#accept(stream, head, fields));
    socket.once('close', () => {
      this.#idleTimer?.cancel();
      this.#drainTimer?.cancel();
    });
    this.#windows = startSession(this.#session, this.#wire, this.#clock);
    this.#restartIdleTimer();
  }

  /**
   * Sends two GOAWAY frames, as RFC 9113, section 6.8 advises. The first asks the client to open no more streams, and is followed by a
   * PING. The answer to that PING shows that all streams in flight have arrived, and only then does the second GOAWAY name the last stream.
   */
  drain(): void {
    if (this.#drainTimer !== undefined || this.#socket.destroyed) return;
    // The client has sent a GOAWAY, and Node has answered with its final GOAWAY. A later one must not name a higher stream id.
    if (this.#session.closed) return this.#refuseNewStreams();
    this.#drainTimer = this.#clock.setTimer(DRAIN_TIMEOUT_MS, () => this.#refuseNewStreams());
    this.#wire.insertFrame(SHUTDOWN_NOTICE, () => {
      if (!this.#session.destroyed) this.#session.ping(() => this.#refuseNewStreams());
    });
  }

  close(reason: string): void {
    for (const exchange of this.#exchanges) exchange.fail({ kind: 'cancelled', reason });
    this.#socket.destroy();
  }

  #refuseNewStreams(): void {
    this.#drainTimer?.cancel();
    watchClosingSession(this.#session, this.#wire, this.#clock);
    this.#session.close();
    this.#restartIdleTimer();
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

    const refusal = refusalOf(request, fields, this.#maxHeaderBytes?.() ?? MAX_HEADER_BYTES);
    if (refusal !== undefined) {
      replyLocally(request, exchange, refusal);
      return;
    }
    if (head.expect?.toLowerCase() === '100-continue') {
      removeHeader(request.headers, 'expect');
      stream.additionalHeaders({ ':status': 100 });
    }
    exchange.start(request, this.#handler, this.#windows);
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

function sessionOptionsOf({ maxStreams = MAX_STREAMS }: Http2ServerOptions): ServerOptions {
  const settings = { ...SESSION_OPTIONS.settings, maxConcurrentStreams: Math.min(maxStreams, UNLIMITED_STREAMS) };
  return { ...SESSION_OPTIONS, ...RESET_LIMITS, settings };
}

/** Returns the refusal for a request that nghttp2 accepts but that no handler should see. */
function refusalOf({ method, target, authority }: HttpRequest, fields: readonly string[], maxBytes: number): LocalReply | undefined {
  if (sizeOf(fields) > maxBytes) return { status: 431, reason: 'the headers of the request are too large' };
  if (method === 'CONNECT') return { status: 405, reason: 'CONNECT is not supported' };
  if (!target.startsWith('/') && !(target === '*' && method === 'OPTIONS')) return { status: 400, reason: 'the path must begin with "/"' };
  if (authority.includes('@')) return { status: 400, reason: 'the authority must not name a user' };
  return undefined;
}
