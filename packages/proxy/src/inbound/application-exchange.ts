import {
  type BodySink,
  type HeaderList,
  type HttpFailure,
  type HttpHandler,
  type HttpRequest,
  replyLocally,
  type ResponseSink,
} from '@lictor/traffic';
import { DISCARD, failureReply, isSafeToRetry } from '@lictor/traffic/internal';

/** An application that closes one idle connection often closes several. */
const MAX_ATTEMPTS = 3;

/** One request to the application. It turns a failure into an answer, or sends the request again when that is safe. */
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
    // The pool may have failed at once, and a later attempt is in progress then.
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
