import type { BodySink, HttpFailure, HttpHandler, HttpRequest, ResponseSink } from '../http/exchange.ts';
import type { HeaderList } from '../http/headers.ts';
import { failureReply } from '../http/local-reply.ts';
import type { Decoder } from './decoder.ts';
import { type EncodedHead, encodeResponseHead, type RequestTraits } from './encode-head.ts';
import type { Encoder } from './encoder.ts';
import type { RequestHead } from './parse-head.ts';
import { endsWithHead, InvalidMessage } from './syntax.ts';

const ANSWERED_EARLY: HttpFailure = { kind: 'cancelled', reason: 'the response was complete before the request' };

/** What an exchange needs of its connection. */
export interface ServerLink {
  readonly decoder: Decoder;
  readonly encoder: Encoder;
  /** Called after each change of the exchange's state. */
  advance(): void;
  /** Ends the connection. The client gets this status and reason unless a response has begun. */
  refuse(status: number, reason: string): void;
}

/** One request on an accepted connection. It is the handler's response sink, and does nothing once the exchange is over. */
export class Http1ServerExchange implements ResponseSink, RequestTraits {
  readonly method: string;
  readonly isHttp11: boolean;
  readonly isUpgrade: boolean;
  isPersistent: boolean;
  isRequestOpen: boolean;
  /** Whether the handler has asked to pause the request's body. */
  isBlocked = false;
  isTunnel = false;
  isOver = false;
  response: 'awaited' | 'open' | 'complete' = 'awaited';
  readonly #link: ServerLink;
  #discardsBody = false;
  #body: BodySink | undefined;
  /** A failure that occurred while the handler was still being called. Its sink is aborted as soon as it returns one. */
  #failure: HttpFailure | undefined;

  constructor(link: ServerLink, { request, isPersistent }: RequestHead) {
    this.#link = link;
    this.method = request.method;
    this.isHttp11 = request.version === 'HTTP/1.1';
    this.isUpgrade = request.upgrade !== '';
    this.isPersistent = isPersistent;
    this.isRequestOpen = request.hasBody;
  }

  /** Whether the request's body, or the client's half of a tunnel, is being read. */
  get isReceiving(): boolean {
    return this.isRequestOpen && (!this.isUpgrade || this.isTunnel);
  }

  start(handler: HttpHandler, request: HttpRequest): void {
    this.#body = handler(request, this);
    if (this.#failure !== undefined) this.#body.abort(this.#failure);
  }

  onBody(chunk: Buffer): void {
    if (!this.isOver && this.#body?.write(chunk) === false) this.isBlocked = true;
  }

  onBodyEnd(trailers?: HeaderList): void {
    if (this.isOver) return;
    this.isRequestOpen = false;
    this.isBlocked = false;
    this.isOver = this.response === 'complete';
    this.#body?.end(trailers);
  }

  onDrain(): void {
    if (!this.isOver && this.response === 'open') this.#body?.resume();
  }

  /** Ends the exchange and tells the handler. */
  fail(failure: HttpFailure): void {
    if (this.isOver) return;
    this.isOver = true;
    this.isPersistent = false;
    this.#failure = failure;
    this.#body?.abort(failure);
  }

  head(status: number, headers: HeaderList, hasBody: boolean): void {
    if (this.isOver || this.response !== 'awaited') return;
    // The rest of the request may never be read, and this is the last chance to tell the client not to send another.
    if (this.isRequestOpen) this.isPersistent = false;
    let head: EncodedHead;
    try {
      head = encodeResponseHead(status, headers, hasBody, this);
    } catch (error) {
      this.#refuseResponse(error);
      return;
    }
    this.response = 'open';
    this.isPersistent = head.isPersistent;
    this.isTunnel = status === 101;
    this.#discardsBody = endsWithHead(this.method, status);
    this.#link.encoder.begin(head);
    if (this.isTunnel) this.#link.decoder.expectBody('close');
    if (hasBody) this.#link.advance();
    else this.end();
  }

  write(chunk: Buffer): boolean {
    if (this.isOver || this.response !== 'open' || this.#discardsBody) return true;
    try {
      this.#link.encoder.write(chunk);
    } catch (error) {
      this.#refuseResponse(error);
    }
    this.#link.advance();
    return !this.#link.encoder.isFull;
  }

  end(trailers?: HeaderList): void {
    if (this.isOver || this.response !== 'open') return;
    try {
      this.#link.encoder.end(trailers);
    } catch (error) {
      this.#refuseResponse(error);
      return;
    }
    this.response = 'complete';
    if (!this.isRequestOpen) this.isOver = true;
    else if (!this.isTunnel) this.fail(ANSWERED_EARLY);
    this.#link.advance();
  }

  resume(): void {
    if (this.isOver || !this.isBlocked) return;
    this.isBlocked = false;
    this.#link.advance();
  }

  abort(failure: HttpFailure): void {
    if (this.isOver) return;
    this.isOver = true;
    this.#link.refuse(failureReply(failure).status, failure.reason);
  }

  #refuseResponse(error: unknown): void {
    const reason = `invalid response: ${InvalidMessage.from(error).message}`;
    this.fail({ kind: 'reset', reason });
    this.#link.refuse(502, reason);
  }
}
