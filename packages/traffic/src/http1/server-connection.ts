import type { Duplex } from 'node:stream';
import type { Clock } from '@lictor/base';
import { resetSocket } from '@lictor/base/system';
import { Deadline, NEVER, STALL_MS } from '../http/deadline.ts';
import type { Caller, HttpHandler, ServedConnection } from '../http/exchange.ts';
import type { HeaderLimit, HeaderList } from '../http/headers.ts';
import { attachSocket, type SocketHandler } from '../relay/socket.ts';
import { Decoder, type MessageHandler } from './decoder.ts';
import { REQUESTS } from './dialects.ts';
import { type EncodedHead, encodeResponseHead } from './encode-head.ts';
import { Encoder } from './encoder.ts';
import { parseRequestHead } from './parse-head.ts';
import { Http1ServerExchange, type ServerLink } from './server-exchange.ts';
import type { InvalidMessage } from './syntax.ts';

export interface Http1ServerOptions {
  readonly clock: Clock;
  /** How long the connection stays open without a request, in milliseconds. The default is an hour, as in Envoy, and 0 means no limit. */
  readonly idleTimeoutMs?: number | undefined;
  /** Returns the limit for a request's head, in bytes. The default is 64 KiB. */
  readonly maxHeaderBytes?: HeaderLimit | undefined;
  /** Bytes that the caller has already read from the socket. Default: none. */
  readonly firstBytes?: Buffer | undefined;
}

const DEFAULT_MAX_HEAD_BYTES = 64 * 1024;
const IDLE_MS = 3_600_000;
/** A draining connection waits this long for a request that may be on its way. */
const DRAINING_IDLE_MS = 1000;
/** How long a client may take from the first byte of a head to its last. */
const HEAD_MS = 30_000;
/**
 * How long incoming bytes are discarded after the last response. Closing a socket with unread bytes sends a reset, which can erase that
 * response at the client (RFC 9112 section 9.6).
 */
const LINGER_MS = 5000;
/**
 * How long a response may be silent after the client's FIN. Until a write fails, a client that has half-closed looks like one that has
 * left. A FIN that closely follows the request is taken for a half-close and gets the longer time. A later FIN most likely means that the
 * client has given up.
 */
const HALF_CLOSED_MS = 60_000;
const ABANDONED_MS = 1000;

const CONTINUE: EncodedHead = { text: 'HTTP/1.1 100 Continue\r\n\r\n', framing: 0, isPersistent: true };

/** Serves HTTP/1.1 and HTTP/1.0 on a paused socket. Pipelined requests reach the handler one after another. */
export function serveHttp1(socket: Duplex, caller: Caller, handler: HttpHandler, options: Http1ServerOptions): ServedConnection {
  return new Http1ServerConnection(socket, caller, handler, options);
}

class Http1ServerConnection implements ServedConnection, ServerLink, SocketHandler, MessageHandler {
  readonly decoder: Decoder;
  readonly encoder: Encoder;
  readonly #socket: Duplex;
  readonly #caller: Caller;
  readonly #handler: HttpHandler;
  readonly #clock: Clock;
  readonly #deadline: Deadline;
  readonly #idleMs: number;
  #exchange: Http1ServerExchange | undefined;
  #isServing = true;
  #isDraining = false;
  #isDecoding = false;
  #isPaused = false;
  #isBacklogScheduled = false;
  #isHeadTimed = false;
  #hasClientFinished = false;
  #lastReadAt: number;
  /** How long the response may be silent. This is limited only after the client's FIN. */
  #silenceMs = NEVER;
  #take: (() => boolean) | undefined;

  constructor(socket: Duplex, caller: Caller, handler: HttpHandler, options: Http1ServerOptions) {
    const { clock, idleTimeoutMs = IDLE_MS, maxHeaderBytes, firstBytes } = options;
    this.decoder = new Decoder(this, REQUESTS, () => maxHeaderBytes?.() ?? DEFAULT_MAX_HEAD_BYTES);
    this.#socket = socket;
    this.#caller = caller;
    this.#handler = handler;
    this.#clock = clock;
    this.#idleMs = idleTimeoutMs === 0 ? NEVER : idleTimeoutMs;
    this.#lastReadAt = clock.monotonic();
    this.#deadline = new Deadline(clock, () => this.#onTimeout());
    this.encoder = new Encoder(socket, () => {
      this.#exchange?.onDrain();
      this.advance();
    });
    attachSocket(socket, this);
    // These bytes become the backlog, so the handler is not called before `serveHttp1` has returned.
    if (firstBytes !== undefined) this.decoder.push(firstBytes);
    this.advance();
  }

  drain(): void {
    if (this.#isDraining) return;
    this.#isDraining = true;
    if (this.#exchange?.response === 'awaited') this.#exchange.isPersistent = false;
    this.advance();
  }

  offer(take: () => boolean): void {
    this.#take = take;
    this.advance();
  }

  close(reason: string): void {
    this.#isServing = false;
    this.decoder.stop();
    this.#deadline.cancel();
    this.encoder.flush();
    if (this.encoder.endsByClose) resetSocket(this.#socket);
    else this.#socket.destroy();
    this.#exchange?.fail({ kind: 'cancelled', reason });
  }

  onData(chunk: Buffer): void {
    this.#lastReadAt = this.#clock.monotonic();
    this.#decode(chunk);
  }

  onFinish(): void {
    this.#hasClientFinished = true;
    const followsRequest = this.#exchange?.response !== 'open' && this.#clock.monotonic() - this.#lastReadAt < ABANDONED_MS;
    this.#silenceMs = followsRequest ? HALF_CLOSED_MS : ABANDONED_MS;
    this.advance();
  }

  onClosed(error: Error | undefined): void {
    this.close(error?.message ?? 'connection closed');
  }

  onHead(text: string): void {
    const head = parseRequestHead(text, this.#caller);
    const exchange = new Http1ServerExchange(this, head);
    if (this.#isDraining) exchange.isPersistent = false;
    this.#exchange = exchange;
    this.#isHeadTimed = false;
    this.decoder.expectBody(head.framing);
    exchange.start(this.#handler, head.request);
    if (head.expectsContinue && exchange.response === 'awaited' && !exchange.isOver) this.encoder.begin(CONTINUE);
  }

  onBody(chunk: Buffer): void {
    this.#exchange?.onBody(chunk);
  }

  onBodyEnd(trailers?: HeaderList): void {
    this.#exchange?.onBodyEnd(trailers);
  }

  onInvalid({ status, message }: InvalidMessage): void {
    if (this.#exchange?.isOver === true) return;
    this.#exchange?.fail({ kind: 'reset', reason: `invalid request: ${message}` });
    this.refuse(status, message);
  }

  refuse(status: number, reason: string): void {
    if (!this.#isServing) return;
    const { response = 'awaited', method = 'GET' } = this.#exchange ?? {};
    if (response !== 'awaited') {
      this.close(reason);
      return;
    }
    const body = Buffer.from(`${reason}\n`);
    const headers = ['content-type', 'text/plain; charset=utf-8', 'content-length', String(body.length)];
    this.encoder.begin(encodeResponseHead(status, headers, true, { method, isHttp11: true, isUpgrade: false, isPersistent: false }));
    if (method !== 'HEAD') this.encoder.write(body);
    this.#shutDown();
  }

  /** Decides from the present state whether to read, what to expect next and which timeout applies. Every event ends with this call. */
  advance(): void {
    if (!this.#isServing || this.#isDecoding) return;
    const isInputOver = this.#hasClientFinished && !this.decoder.hasBacklog;
    if (isInputOver && this.#exchange?.isReceiving === true && !this.#exchange.isOver) {
      if (this.#exchange.isTunnel) this.#exchange.onBodyEnd();
      else this.close('the client closed the connection during its request');
      if (!this.#isServing) return;
    }
    if (this.#exchange?.isOver === true && this.#exchange.isPersistent) this.#exchange = undefined;
    if (this.#exchange?.isOver ?? isInputOver) {
      this.#shutDown();
      return;
    }
    // A client that does not read its responses gets no further request served.
    if (this.#exchange === undefined && this.decoder.isWaiting && !this.encoder.isFull) this.decoder.expectHead();
    if (this.decoder.hasBacklog && !this.decoder.isWaiting) this.#scheduleBacklog();
    this.#setPaused(this.decoder.hasBacklog || this.#exchange?.isBlocked === true);
    if (!this.#isHeadTimed) this.#deadline.set(this.#timeLimitMs());
    this.#isHeadTimed = this.decoder.hasPartialHead;
    // The last response is written by the end of this turn, and no further request is read before the next.
    if (this.#take !== undefined && this.#exchange === undefined) setImmediate(() => this.#leaveIfIdle());
  }

  #leaveIfIdle(): void {
    const take = this.#take;
    const hasInput = this.decoder.hasBacklog || this.decoder.hasPartialHead || this.#socket.readableLength > 0;
    const isEnding = !this.#isServing || this.#isDraining || this.#hasClientFinished;
    if (take === undefined || this.#exchange !== undefined || hasInput || isEnding || !this.encoder.isEmpty) return;
    this.#take = undefined;
    if (!take()) return;
    this.#isServing = false;
    this.#deadline.cancel();
  }

  #decode(input: Buffer | 'backlog'): void {
    this.#isDecoding = true;
    if (input === 'backlog') this.decoder.decodeBacklog();
    else this.decoder.push(input);
    this.#isDecoding = false;
    this.advance();
  }

  /** Each pipelined request gets its own turn of the event loop, so that thousands of them do not hold up other connections. */
  #scheduleBacklog(): void {
    if (this.#isBacklogScheduled) return;
    this.#isBacklogScheduled = true;
    setImmediate(() => {
      this.#isBacklogScheduled = false;
      this.#decode('backlog');
    });
  }

  #setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused) return;
    this.#isPaused = isPaused;
    if (isPaused) this.#socket.pause();
    else this.#socket.resume();
  }

  /** Returns how long to wait for the client. The time that a handler may take is limited by the layers, not here. */
  #timeLimitMs(): number {
    const exchange = this.#exchange;
    if (this.decoder.hasPartialHead) return HEAD_MS;
    if (this.encoder.isFull) return STALL_MS;
    if (exchange === undefined) return this.#isDraining ? DRAINING_IDLE_MS : this.#idleMs;
    if (exchange.isTunnel) return this.#hasClientFinished || exchange.response === 'complete' ? STALL_MS : NEVER;
    return exchange.isReceiving && !exchange.isBlocked && exchange.response === 'awaited' ? STALL_MS : this.#silenceMs;
  }

  #onTimeout(): void {
    if (!this.#isServing || this.#hasClientFinished) {
      this.close('the client closed the connection');
    } else if (this.#exchange === undefined && !this.decoder.hasPartialHead) {
      this.#shutDown();
    } else {
      const reason = 'the client was too slow';
      this.#exchange?.fail({ kind: 'timeout', reason });
      this.refuse(408, reason);
    }
  }

  /** Sends what is queued and half-closes. The socket closes by itself when the client has done the same. */
  #shutDown(): void {
    this.#isServing = false;
    this.decoder.stop();
    this.#setPaused(false);
    this.#deadline.set(STALL_MS);
    this.#socket.once('finish', () => this.#deadline.set(LINGER_MS));
    this.encoder.halfClose();
  }
}
