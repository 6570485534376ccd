import { isFailedResponse } from '@lictor/mesh/internal';
import type { BodySink, HttpFailure, HttpHandler, HttpRequest, ResponseSink } from '../http/exchange.ts';
import { getHeader, type HeaderList } from '../http/headers.ts';
import { DISCARD, type LocalReply, replyLocally } from '../http/local-reply.ts';

const CLOSED_SINK: ResponseSink = { ...DISCARD, head: () => undefined };

/** An exchange that a layer can hold back before it reaches the next handler, and can end at any time. */
export class GuardedExchange implements ResponseSink {
  readonly body: RequestBody;
  /** Called when the request's body ends while the exchange is in progress. */
  onRequestEnd: (() => void) | undefined;
  readonly #request: HttpRequest;
  readonly #onOver: (exchange: GuardedExchange) => void;
  #response: ResponseSink;
  #status = 0;
  #hasResponseEnded = false;

  /** @param onOver Called once, when the exchange is complete or aborted */
  constructor(request: HttpRequest, response: ResponseSink, onOver: (exchange: GuardedExchange) => void) {
    this.#request = request;
    this.#response = response;
    this.#onOver = onOver;
    this.body = new RequestBody(this);
  }

  get isOver(): boolean {
    return this.#response === CLOSED_SINK;
  }

  /** Passes the request to the next handler, with the part of its body that has arrived so far. */
  start(next: HttpHandler): void {
    if (!this.isOver) this.body.connect(next(this.#request, this));
  }

  /** Answers with the reply, or aborts a response that has begun. */
  refuse(reply: LocalReply, kind: HttpFailure['kind'] = 'cancelled'): void {
    if (this.isOver) return;
    if (this.#status === 0) this.#request.notes.status = reply.status;
    const response = this.finish();
    const failure = { kind, reason: reply.reason };
    this.body.abort(failure);
    if (this.#status === 0) {
      replyLocally(this.#request, response, reply);
      return;
    }
    this.#request.notes.flags = reply.flags ?? '';
    this.#request.notes.reason = reply.reason;
    response.abort(failure);
  }

  head(status: number, headers: HeaderList, hasBody: boolean): void {
    this.#status = status;
    this.#noteResult(hasBody ? undefined : getHeader(headers, 'grpc-status'));
    (hasBody ? this.#response : this.finish()).head(status, headers, hasBody);
  }

  write(chunk: Buffer): boolean {
    return this.#response.write(chunk);
  }

  end(trailers?: HeaderList): void {
    this.#hasResponseEnded = true;
    if (trailers !== undefined) this.#noteResult(getHeader(trailers, 'grpc-status'));
    // After an upgrade this is a half-close, and the caller can go on sending.
    (this.#status === 101 && !this.body.hasEnded ? this.#response : this.finish()).end(trailers);
  }

  resume(): void {
    this.#response.resume();
  }

  abort(failure: HttpFailure): void {
    this.#request.notes.hasFailed = true;
    this.finish().abort(failure);
  }

  requestEnded(): void {
    if (this.#hasResponseEnded) this.finish();
    else if (!this.isOver) this.onRequestEnd?.();
  }

  /** Marks the exchange as over, and returns the caller's sink for a last call. */
  finish(): ResponseSink {
    const response = this.#response;
    this.#response = CLOSED_SINK;
    if (response !== CLOSED_SINK) this.#onOver(this);
    return response;
  }

  #noteResult(grpcStatus: string | undefined): void {
    const { notes } = this.#request;
    notes.status = this.#status;
    notes.grpcStatus = grpcStatus;
    notes.hasFailed = isFailedResponse(this.#status, grpcStatus);
  }
}

/** Buffers a request's body until the next handler has the request. The buffer stays small, because the writer is asked to wait. */
class RequestBody implements BodySink {
  hasEnded = false;
  readonly #exchange: GuardedExchange;
  #sink: BodySink | undefined;
  #held: Buffer[] | undefined;
  #trailers: HeaderList | undefined;
  #failure: HttpFailure | undefined;

  constructor(exchange: GuardedExchange) {
    this.#exchange = exchange;
  }

  connect(sink: BodySink): void {
    if (this.#failure !== undefined) {
      sink.abort(this.#failure);
      return;
    }
    this.#sink = sink;
    const mayResume = this.#held !== undefined && sink.write(Buffer.concat(this.#held));
    this.#held = undefined;
    if (this.hasEnded) sink.end(this.#trailers);
    if (mayResume) this.#exchange.resume();
  }

  write(chunk: Buffer): boolean {
    if (this.#sink !== undefined) return this.#sink.write(chunk);
    this.#held ??= [];
    this.#held.push(Buffer.from(chunk));
    return false;
  }

  end(trailers?: HeaderList): void {
    this.hasEnded = true;
    this.#trailers = trailers;
    this.#sink?.end(trailers);
    this.#exchange.requestEnded();
  }

  resume(): void {
    this.#sink?.resume();
  }

  abort(failure: HttpFailure): void {
    const sink = this.#sink;
    this.#sink = DISCARD;
    this.#failure = failure;
    this.#exchange.finish();
    sink?.abort(failure);
  }
}
