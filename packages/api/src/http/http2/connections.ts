import type { IncomingMessage, ServerResponse } from 'node:http';
import {
  Http2ServerRequest,
  Http2ServerResponse,
  type IncomingHttpHeaders,
  performServerHandshake,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import type { Socket } from 'node:net';
import { type Clock, TokenBucket } from '@lictor/base';
import type { Dispatcher } from '../dispatch.ts';
import { HEADERS_TIMEOUT_MS, KEEP_ALIVE_TIMEOUT_MS } from '../exchange.ts';
import { Answer } from '../reply/answer.ts';
import { announcedLength } from '../request/body.ts';
import { NOSNIFF } from '../settings.ts';
import { ClientBudget } from './client-budget.ts';
import { toRequestHeaders } from './headers.ts';
import { createMessage } from './message.ts';
import { Http2Responder, STREAMED_RESPONSE_BYTES } from './responder.ts';

export interface Http2Deps {
  readonly dispatcher: Pick<Dispatcher, 'serveApi' | 'serveOther'>;
  readonly maxHeaderBytes: number;
  readonly maxConnectionsPerClient: () => number;
  readonly clock: Clock;
}

/** nghttp2 closes the connection for a longer header or path. */
export const MAX_HTTP2_HEADER_BYTES = 65_536;
/** The number of streams and their window are those of Go's server. */
const MAX_STREAMS = 250;
const WINDOW_BYTES = 1024 * 1024;
const MAX_HEADER_FIELDS = 256;
/** HTTP/2 adds this to the size of each header (RFC 9113 section 6.5.2). */
const FIELD_OVERHEAD_BYTES = 32;
/** What a request counts as besides its headers and body. Short answers, such as those to writes, therefore always have room. */
const REQUEST_OVERHEAD_BYTES = 4096;
/** How long an idle client has to close its connection after GOAWAY. */
const CLOSE_TIMEOUT_MS = 1000;
const RESETS = { burst: 500, perSecond: 100 };
/** Node never subtracts the unsent bytes of a reset stream, up to about 1 MiB, from the count that `maxSessionMemory` limits. */
const MAX_CUT_RESPONSES = 500;

const SESSION_OPTIONS = {
  maxHeaderListPairs: MAX_HEADER_FIELDS,
  // These limit the streams that a client resets (CVE-2023-44487) or makes the server reset (CVE-2025-8671).
  streamResetBurst: 2 * RESETS.burst,
  streamResetRate: RESETS.perSecond,
  maxSessionInvalidFrames: 1000,
  // The client's budget limits memory. Node's default of 10 MB would refuse requests while a few long answers are being sent.
  maxSessionMemory: 1024,
  // Node would drop a token with a trailing blank, and the request would run with the agent's default token.
  strictFieldWhitespaceValidation: false,
};

const TEXT_HEADERS = ['Content-Type', 'text/plain; charset=utf-8', ...NOSNIFF];
const HEADERS_TOO_LARGE = new Answer(431, TEXT_HEADERS, '431 Request Header Fields Too Large');
const OVER_BUDGET = new Answer(429, [...TEXT_HEADERS, 'Retry-After', '1'], 'Your IP has too many large requests in progress\n');

/** Serves HTTP/2 on connections that the HTTPS listeners have counted, decrypted and verified. */
export class Http2Connections {
  readonly #deps: Http2Deps;
  readonly #budget: ClientBudget;
  readonly #sessions = new Map<Socket, ServerHttp2Session>();
  #isDraining = false;

  constructor(deps: Http2Deps) {
    this.#deps = deps;
    this.#budget = new ClientBudget(deps.maxConnectionsPerClient);
  }

  accept(socket: Socket): void {
    if (this.#isDraining) return void socket.destroy();
    const maxHeaderListSize = this.#deps.maxHeaderBytes + MAX_HEADER_FIELDS * FIELD_OVERHEAD_BYTES;
    const settings = { maxConcurrentStreams: MAX_STREAMS, initialWindowSize: WINDOW_BYTES, maxHeaderListSize };
    const session = performServerHandshake(socket, { ...SESSION_OPTIONS, settings });
    session.setLocalWindowSize(WINDOW_BYTES);
    this.#sessions.set(socket, session);
    socket.once('close', () => this.#sessions.delete(socket));
    session.on('error', () => socket.destroy());
    closeWhenIdle(session, socket, this.#deps.clock);
    closeAfterManyResets(session, this.#deps.clock);
    session.on('stream', (stream, headers, _flags, rawHeaders) => {
      // An error is followed by `close`, which ends the request.
      stream.on('error', () => undefined);
      if (!stream.closed) this.#serve(stream, toRequestHeaders(headers), rawHeaders, socket);
    });
  }

  /** Sends GOAWAY. Each connection closes when its open requests have been answered. */
  drain(): void {
    this.#isDraining = true;
    for (const session of this.#sessions.values()) session.close();
  }

  closeAll(): void {
    for (const socket of this.#sessions.keys()) socket.destroy();
  }

  #serve(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, rawHeaders: string[], socket: Socket): void {
    const { dispatcher, maxHeaderBytes, clock } = this.#deps;
    const reservation = this.#budget.reserve(socket.remoteAddress);
    const responder = new Http2Responder(stream, reservation, clock);
    const message = createMessage(stream, headers, socket, clock);
    const headerBytes = rawHeaders.reduce((sum, { length }) => sum + length, 0);
    if (headerBytes > maxHeaderBytes) return responder.sendShort(HEADERS_TOO_LARGE);
    const requestBytes = REQUEST_OVERHEAD_BYTES + headerBytes + (announcedLength(message) ?? Infinity);
    if (!reservation.growTo(requestBytes)) return responder.sendShort(OVER_BUDGET);
    if (headers.expect?.toLowerCase() === '100-continue') stream.additionalHeaders({ ':status': 100 });
    if (dispatcher.serveApi(message, responder)) return;
    if (!reservation.growTo(STREAMED_RESPONSE_BYTES)) return responder.sendShort(OVER_BUDGET);
    // Node's compatibility classes have all that the agent's pages and fastify use of those of `node:http`.
    const request: unknown = new Http2ServerRequest(stream, headers, {}, rawHeaders);
    const response: unknown = new Http2ServerResponse(stream);
    dispatcher.serveOther(request as IncomingMessage, response as ServerResponse, responder);
  }
}

/** Closes a connection that has no requests for as long as HTTP/1 allows. Pings and unfinished headers do not keep it open. */
function closeWhenIdle(session: ServerHttp2Session, socket: Socket, clock: Clock): void {
  const close = (): void => {
    timer = clock.setTimer(CLOSE_TIMEOUT_MS, () => socket.destroy());
    session.close();
  };
  let timer = clock.setTimer(HEADERS_TIMEOUT_MS, close);
  let streams = 0;
  socket.once('close', () => timer.cancel());
  session.on('stream', (stream) => {
    streams++;
    timer.cancel();
    stream.once('close', () => {
      if (--streams === 0 && !socket.destroyed) timer = clock.setTimer(KEEP_ALIVE_TIMEOUT_MS, close);
    });
  });
}

/** Sends GOAWAY before a client reaches Node's limits on resets and memory, which would also end the other requests of its connection. */
function closeAfterManyResets(session: ServerHttp2Session, clock: Clock): void {
  const resets = new TokenBucket(RESETS);
  let cutResponses = 0;
  session.on('stream', (stream) => {
    stream.once('close', () => {
      if (!stream.aborted && stream.rstCode === 0) return;
      if (stream.headersSent) cutResponses++;
      if (!resets.take(clock.monotonic()) || cutResponses >= MAX_CUT_RESPONSES) session.close();
    });
  });
}
