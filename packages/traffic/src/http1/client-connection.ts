import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Clock } from '@lictor/base';
import { resetSocket } from '@lictor/base/system';
import { Deadline, NEVER } from '../http/deadline.ts';
import type { BodySink, HttpFailure } from '../http/exchange.ts';
import { type HeaderList, MAX_HEADER_BYTES } from '../http/headers.ts';
import { attachSocket, type SocketHandler } from '../relay/socket.ts';
import type { Http1ClientExchange } from './client-exchange.ts';
import { Decoder, type MessageHandler } from './decoder.ts';
import { RESPONSES } from './dialects.ts';
import { Encoder } from './encoder.ts';
import { parseResponseHead } from './parse-head.ts';
import { InvalidMessage } from './syntax.ts';

const IDLE_MS = 60_000;
/** An idle connection is closed this long before the server would close it, so that no request crosses the server's FIN. */
const KEEP_ALIVE_MARGIN_MS = 1000;
/** How long the server may take to read the last bytes of a tunnel. */
const TUNNEL_FLUSH_MS = 300_000;
/** A request that is given up sooner than this says nothing about its connection. It is a little less than the common timeout of a second. */
const UNANSWERED_MS = 900;
const MAX_INTERIM_RESPONSES = 128;

export interface ConnectionOwner {
  onIdle(connection: Http1ClientConnection): void;
  /** Called before `onClosed` when a request on a reused connection has ended without a byte from the server. */
  onUnanswered(connection: Http1ClientConnection): void;
  onClosed(connection: Http1ClientConnection): void;
}

/**
 * A connection of a pool, which carries one exchange at a time. It becomes idle only when the request and the response were both complete
 * and no byte followed the response.
 */
export class Http1ClientConnection implements BodySink, SocketHandler, MessageHandler {
  isReusable = true;
  /** The pool numbers the times at which its connections become idle, and notes the last number of this connection here. */
  idleTurn = 0;
  readonly #socket: Socket;
  readonly #clock: Clock;
  readonly #owner: ConnectionOwner;
  readonly #decoder: Decoder = new Decoder(this, RESPONSES, () => MAX_HEADER_BYTES);
  readonly #encoder: Encoder;
  readonly #deadline: Deadline;
  #exchange: Http1ClientExchange | undefined;
  #idleMs = IDLE_MS;
  #sentMs = 0;
  #interimResponses = 0;
  #isRequestOpen = false;
  #isResponseOpen = false;
  #endsByClose = false;
  #isTunnel = false;
  #isPaused = false;
  #isClosed = false;
  /** Whether the connection has been idle and no byte has arrived since. The server may then have closed it before it saw our request. */
  #mayBeStale = false;

  constructor(socket: Socket, clock: Clock, owner: ConnectionOwner) {
    this.#socket = socket;
    this.#clock = clock;
    this.#owner = owner;
    this.#deadline = new Deadline(clock, () => this.close('idle timeout'));
    this.#encoder = new Encoder(socket, () => {
      if (this.#isRequestOpen) this.#exchange?.response.resume();
    });
    attachSocket(socket, this);
  }

  /** Whether an idle connection is no longer usable, although the timer or socket event that closes it has not run yet. */
  get hasExpired(): boolean {
    return !this.#socket.writable || this.#deadline.hasPassed;
  }

  send(exchange: Http1ClientExchange): void {
    this.#exchange = exchange;
    this.#sentMs = this.#clock.monotonic();
    this.#interimResponses = 0;
    this.#isRequestOpen = exchange.hasBody;
    this.#isResponseOpen = true;
    if (!exchange.head.isPersistent || exchange.isRetired) this.isReusable = false;
    this.#deadline.set(NEVER);
    this.#decoder.expectHead();
    this.#encoder.begin(exchange.head);
    exchange.attach(this);
  }

  beginIdle(): void {
    this.#mayBeStale = true;
    this.#deadline.set(this.#idleMs);
  }

  write(chunk: Buffer): boolean {
    try {
      // Until the server has switched protocols, it would read these bytes as another request.
      if (this.#encoder.endsByClose && !this.#isTunnel) throw new InvalidMessage('data before the switch of protocols');
      return this.#encoder.write(chunk);
    } catch (error) {
      this.abort(invalidRequest(error));
      return true;
    }
  }

  end(trailers?: HeaderList): void {
    try {
      this.#encoder.end(trailers);
    } catch (error) {
      this.abort(invalidRequest(error));
      return;
    }
    this.#isRequestOpen = false;
    if (!this.#isResponseOpen) this.#completeExchange();
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#socket.resume();
  }

  abort(failure: HttpFailure): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#decoder.stop();
    this.#deadline.cancel();
    const exchange = this.#exchange;
    this.#exchange = undefined;
    // The proxy behind a TLS connection could take a FIN for a half-close, and go on with the request.
    if (this.#isTunnel || (exchange !== undefined && this.#socket instanceof TLSSocket)) resetSocket(this.#socket);
    else this.#socket.destroy();
    const isSuspect = failure.kind === 'stale' || this.#clock.monotonic() - this.#sentMs >= UNANSWERED_MS;
    if (exchange !== undefined && this.#mayBeStale && isSuspect) this.#owner.onUnanswered(this);
    this.#owner.onClosed(this);
    exchange?.fail(failure);
  }

  close(reason: string): void {
    this.abort({ kind: this.#mayBeStale ? 'stale' : 'reset', reason });
  }

  onData(chunk: Buffer): void {
    this.#mayBeStale = false;
    this.#decoder.push(chunk);
    if (this.#exchange !== undefined || this.#isClosed) return;
    if (this.isReusable && !this.#decoder.hasBacklog) {
      this.resume();
      this.#mayBeStale = true;
      this.#owner.onIdle(this);
    } else {
      this.close('the connection cannot be reused');
    }
  }

  onFinish(): void {
    if (this.#decoder.hasPartialHead) return this.onInvalid(new InvalidMessage('its head is incomplete'));
    if (this.#endsByClose) this.onBodyEnd();
    if (!this.#isTunnel) this.close('the server closed the connection before its response was complete');
  }

  onClosed(error: Error | undefined): void {
    this.close(error?.message ?? 'connection closed');
  }

  onHead(text: string): void {
    const exchange = this.#exchange;
    if (exchange === undefined) return;
    const { status, headers, framing, isPersistent, keepAliveMs } = parseResponseHead(text, exchange.method, exchange.isUpgrade);
    if (status < 200 && status !== 101) {
      if (++this.#interimResponses > MAX_INTERIM_RESPONSES)
        throw new InvalidMessage(`more than ${MAX_INTERIM_RESPONSES} interim responses`);
      this.#decoder.expectHead();
      return;
    }
    if (keepAliveMs !== undefined) this.#idleMs = Math.min(IDLE_MS, Math.max(keepAliveMs - KEEP_ALIVE_MARGIN_MS, keepAliveMs / 2));
    if (!isPersistent || keepAliveMs === 0) this.isReusable = false;
    this.#isTunnel = status === 101;
    this.#endsByClose = framing === 'close';
    this.#decoder.expectBody(framing);
    if (framing === 0) this.#completeExchange();
    exchange.response.head(status, headers, framing !== 0);
  }

  onBody(chunk: Buffer): void {
    if (this.#exchange?.response.write(chunk) !== false) return;
    this.#isPaused = true;
    this.#socket.pause();
  }

  onBodyEnd(trailers?: HeaderList): void {
    const exchange = this.#exchange;
    this.#isResponseOpen = false;
    if (!this.#isTunnel || !this.#isRequestOpen) this.#completeExchange();
    exchange?.response.end(trailers);
  }

  onInvalid({ message }: InvalidMessage): void {
    this.abort({ kind: 'reset', reason: `invalid response: ${message}`, isMalformed: true });
  }

  #completeExchange(): void {
    if (this.#exchange === undefined) return;
    if (this.#isRequestOpen || this.#encoder.isFull) this.isReusable = false;
    if (this.#isTunnel) this.#deadline.set(TUNNEL_FLUSH_MS);
    this.#exchange.complete();
    this.#exchange = undefined;
  }
}

/** The failure for a request that the encoder has refused. */
export function invalidRequest(error: unknown): HttpFailure {
  // The fault is on our side. A `reset` would count against the server's health, and the request would be retried in vain.
  return { kind: 'cancelled', reason: `invalid request: ${InvalidMessage.from(error).message}` };
}
