import type { Clock } from '@lictor/base';
import { Deadline, NEVER, STALL_MS } from '../http/deadline.ts';
import {
  type BodySink,
  type Caller,
  type HttpFailure,
  type HttpHandler,
  type HttpRequest,
  RequestNotes,
  type ResponseSink,
} from '../http/exchange.ts';
import { getHeader, type HeaderLimit, type HeaderList, MAX_HEADER_BYTES, removeHeader } from '../http/headers.ts';
import { DISCARD, type LocalReply, replyLocally } from '../http/local-reply.ts';
import { endsWithHead } from '../http1/syntax.ts';
import { encodeFields } from './core/encode-fields.ts';
import { sizeOf } from './core/field-size.ts';
import { INTERNAL_ERROR, NO_ERROR, PROTOCOL_ERROR } from './core/frame.ts';
import type { MessageHead } from './core/message-head.ts';
import type { Stream, StreamHandler } from './core/stream.ts';

const ANSWERED: HttpFailure = { kind: 'cancelled', reason: 'the response was complete before the request' };
const BAD_HEAD: HttpFailure = { kind: 'reset', reason: 'the status or the headers of the response cannot be sent in HTTP/2' };
const LARGE_TRAILERS: HttpFailure = { kind: 'reset', reason: 'the trailers of the request are too large' };
const STALLED: HttpFailure = { kind: 'timeout', reason: 'the client was too slow' };
/** How long the rest of a request is discarded after its response. Some clients lose a response that a reset follows at once. */
const LINGER_MS = 1000;

/** What an exchange needs of its connection. */
export interface Http2ServerLink {
  readonly clock: Clock;
  readonly caller: Caller;
  readonly handler: HttpHandler;
  readonly maxHeaderBytes: HeaderLimit | undefined;
  /** What the handler is told when its stream closes too early. */
  readonly cancellation: HttpFailure;
}

/** One request that a client has sent, and the sink for its response. */
export class ServerExchange implements StreamHandler, ResponseSink {
  readonly #stream: Stream;
  readonly #link: Http2ServerLink;
  #method = '';
  /** Created when the exchange first has to wait for the client, which most exchanges never do. */
  #deadline: Deadline | undefined;
  #sink: BodySink = DISCARD;
  #response: 'awaited' | 'open' | 'discarded' = 'awaited';
  #isRequestComplete = false;
  #isBlocked = false;
  #isOver = false;
  /** Kept for the request's sink when the exchange ends before the handler has returned it. */
  #failure: HttpFailure | undefined;

  constructor(stream: Stream, link: Http2ServerLink) {
    this.#stream = stream;
    this.#link = link;
  }

  onHead(head: MessageHead, endsStream: boolean): void {
    if (!head.isRequest || (endsStream && (head.contentLength ?? 0) > 0)) return this.#stream.refuse(PROTOCOL_ERROR);
    this.#stream.expectBody(head.contentLength);
    this.#method = head.method;
    this.#isRequestComplete = endsStream;
    const request: HttpRequest = {
      method: head.method,
      target: head.path,
      authority: head.authority || head.host,
      headers: head.headers,
      hasBody: !endsStream,
      upgrade: '',
      version: 'HTTP/2',
      caller: this.#link.caller,
      notes: new RequestNotes(),
    };
    const refusal = refusalOf(request, head.bytes > (this.#link.maxHeaderBytes?.() ?? MAX_HEADER_BYTES));
    if (refusal !== undefined) return void replyLocally(request, this, refusal);
    if (getHeader(request.headers, 'expect')?.toLowerCase() === '100-continue') {
      removeHeader(request.headers, 'expect');
      this.#stream.sendHead([':status', '100'], false);
    }
    const sink = this.#link.handler(request, this);
    if (this.#failure !== undefined) sink.abort(this.#failure);
    if (!this.#isOver) this.#sink = sink;
  }

  onData(chunk: Buffer): boolean {
    return this.#sink.write(chunk) || this.#isOver;
  }

  onEnd(trailers: HeaderList | undefined): void {
    if (trailers !== undefined && sizeOf(trailers) > MAX_HEADER_BYTES) return this.#fail(LARGE_TRAILERS);
    this.#isRequestComplete = true;
    this.#sink.end(trailers);
  }

  onDrain(): void {
    this.#isBlocked = false;
    this.#setDeadline(this.#stream.hasSentEnd ? LINGER_MS : NEVER);
    this.#sink.resume();
  }

  onClose(): void {
    this.#deadline?.cancel();
    this.#finish(this.#link.cancellation);
  }

  head(status: number, headers: HeaderList, hasBody: boolean): void {
    if (this.#isOver || this.#response !== 'awaited') return;
    const isFinal = Number.isInteger(status) && status >= 200 && status <= 999;
    const fields = isFinal ? encodeFields([':status', String(status)], headers) : undefined;
    if (fields === undefined) return this.#fail(BAD_HEAD);
    this.#response = endsWithHead(this.#method, status) ? 'discarded' : 'open';
    this.#isOver = !hasBody;
    this.#stream.sendHead(fields, !hasBody);
    if (!hasBody) this.#complete();
  }

  write(chunk: Buffer): boolean {
    if (this.#isOver || this.#response !== 'open' || this.#stream.write(chunk)) return true;
    // The deadline limits the time for which a client that does not read can hold the stream, its buffers and the handler.
    if (!this.#isBlocked) this.#setDeadline(STALL_MS);
    this.#isBlocked = true;
    return false;
  }

  end(trailers?: HeaderList): void {
    if (this.#isOver) return;
    if (this.#response === 'awaited') return this.#fail(BAD_HEAD);
    this.#isOver = true;
    this.#stream.end(this.#response === 'open' ? trailers : undefined);
    this.#complete();
  }

  resume(): void {
    this.#stream.resume();
  }

  abort(): void {
    this.#sink = DISCARD;
    this.#fail(undefined);
  }

  /** Resets the stream and tells the handler why, unless the exchange is over. */
  #fail(failure: HttpFailure | undefined): void {
    if (this.#isOver) return;
    this.#finish(failure);
    this.#stream.reset(INTERNAL_ERROR);
  }

  /** Follows the end of the response. The rest of an incomplete request is read and discarded. */
  #complete(): void {
    if (this.#isRequestComplete) return this.#release(undefined);
    if (!this.#isBlocked) this.#setDeadline(LINGER_MS);
    this.#release(ANSWERED);
    this.#stream.resume();
  }

  #setDeadline(delayMs: number): void {
    if (this.#stream.isClosed) return;
    this.#deadline ??= new Deadline(this.#link.clock, () => {
      this.#finish(STALLED);
      // A reset with NO_ERROR tells the client that the response is whole (RFC 9113, section 8.1).
      this.#stream.reset(this.#stream.hasSentEnd ? NO_ERROR : INTERNAL_ERROR);
    });
    this.#deadline.set(delayMs);
  }

  #finish(failure: HttpFailure | undefined): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#release(failure);
  }

  #release(failure: HttpFailure | undefined): void {
    const sink = this.#sink;
    this.#sink = DISCARD;
    this.#failure = failure;
    if (failure !== undefined) sink.abort(failure);
  }
}

/** Returns the refusal for a request that is well formed, but that no handler should see. */
function refusalOf({ method, target, authority }: HttpRequest, isTooLarge: boolean): LocalReply | undefined {
  if (isTooLarge) return { status: 431, reason: 'the headers of the request are too large' };
  if (method === 'CONNECT') return { status: 405, reason: 'CONNECT is not supported' };
  if (!target.startsWith('/') && !(target === '*' && method === 'OPTIONS')) return { status: 400, reason: 'the path must begin with "/"' };
  // Servers drop a fragment, so it would take a request past the routes and rate limits for its path (RFC 9113, section 8.3.1).
  if (target.includes('#')) return { status: 400, reason: 'the path must not have a fragment' };
  if (authority.includes('@')) return { status: 400, reason: 'the authority must not name a user' };
  return undefined;
}
