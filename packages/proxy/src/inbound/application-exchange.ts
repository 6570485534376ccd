import {
  type BodySink,
  DISCARD,
  failureReply,
  type HeaderList,
  type HttpFailure,
  type HttpHandler,
  type HttpRequest,
  isSafeToRetry,
  replyLocally,
  type ResponseSink,
} from '@lictor/traffic/internal';

/** Allows more than one retry, because an application that has closed one idle connection has often closed several. */
const MAX_ATTEMPTS = 3;

/** One request to the local application. A failure is retried when that is safe, and otherwise becomes a local error response. */
export class ApplicationExchange implements ResponseSink {
  readonly #request: HttpRequest;
  readonly #response: ResponseSink;
  readonly #pool: HttpHandler;
  readonly #body = new LatestAttempt();
  #attempts = 0;
  #hasHead = false;

  constructor(request: HttpRequest, response: ResponseSink, pool: HttpHandler) {
    this.#request = request;
    this.#response = response;
    this.#pool = pool;
  }

  send(): BodySink {
    const attempt = ++this.#attempts;
    const sink = this.#pool(this.#request, this);
    // If the pool failed synchronously, a retry has already started, and its sink must not be overwritten.
    if (attempt === this.#attempts) this.#body.sink = sink;
    return this.#body;
  }

  head(status: number, headers: HeaderList, hasBody: boolean): void {
    this.#hasHead = true;
    this.#response.head(status, headers, hasBody);
  }

  write(chunk: Buffer): boolean {
    return this.#response.write(chunk);
  }

  end(trailers?: HeaderList): void {
    this.#response.end(trailers);
  }

  resume(): void {
    this.#response.resume();
  }

  abort(failure: HttpFailure): void {
    if (this.#hasHead) this.#response.abort(failure);
    else if (this.#mayRepeat(failure)) this.send();
    else replyLocally(this.#request, this.#response, failureReply({ ...failure, reason: `local application: ${failure.reason}` }));
  }

  #mayRepeat(failure: HttpFailure): boolean {
    if (this.#request.hasBody || this.#attempts >= MAX_ATTEMPTS) return false;
    return failure.kind !== 'connect' && isSafeToRetry(failure, this.#request.method);
  }
}

/** The request's body sink, which forwards to the latest attempt, so that the caller keeps one sink across retries. */
class LatestAttempt implements BodySink {
  sink = DISCARD;

  write(chunk: Buffer): boolean {
    return this.sink.write(chunk);
  }

  end(trailers?: HeaderList): void {
    this.sink.end(trailers);
  }

  resume(): void {
    this.sink.resume();
  }

  abort(failure: HttpFailure): void {
    this.sink.abort(failure);
  }
}
