import type { BodySink, HttpFailure, HttpRequest, ResponseSink } from '../http/exchange.ts';
import type { HeaderList } from '../http/headers.ts';
import { type EncodedHead, encodeRequestHead } from './encode-head.ts';

/** Above this many bytes, the writer of a request that has no connection yet is asked to wait. */
const EARLY_BYTES = 16 * 1024;

/**
 * One request to a pool, and the sink for its body. The exchange buffers the body until it has a connection. Once it is over it ignores all
 * calls, because that connection may already carry another request.
 */
export class Http1ClientExchange implements BodySink {
  readonly head: EncodedHead;
  readonly method: string;
  readonly hasBody: boolean;
  readonly isUpgrade: boolean;
  readonly response: ResponseSink;
  /** Whether the pool was retired while this request waited. */
  isRetired = false;
  readonly #onWithdrawn: (exchange: Http1ClientExchange) => void;
  #connection: BodySink | undefined;
  #early: Buffer[] | undefined;
  #earlyBytes = 0;
  #trailers: HeaderList | undefined;
  #hasEnded: boolean;
  #isOver = false;

  /** `onWithdrawn` is called when the request is aborted before it has a connection. @throws InvalidMessage */
  constructor(request: HttpRequest, response: ResponseSink, onWithdrawn: (exchange: Http1ClientExchange) => void) {
    this.head = encodeRequestHead(request);
    this.method = request.method;
    this.hasBody = request.hasBody;
    this.isUpgrade = request.upgrade !== '';
    this.response = response;
    this.#onWithdrawn = onWithdrawn;
    this.#hasEnded = !request.hasBody;
  }

  /** Passes the buffered body to the connection, and from now on forwards every call to it. */
  attach(connection: BodySink): void {
    this.#connection = connection;
    if (!this.hasBody) return;
    const hasRoom = this.#early === undefined || connection.write(Buffer.concat(this.#early));
    this.#early = undefined;
    if (this.#isOver) return;
    if (this.#hasEnded) connection.end(this.#trailers);
    else if (hasRoom && this.#earlyBytes > EARLY_BYTES) this.response.resume();
  }

  complete(): void {
    this.#isOver = true;
  }

  fail(failure: HttpFailure): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.response.abort(failure);
  }

  write(chunk: Buffer): boolean {
    if (this.#isOver || this.#hasEnded) return true;
    if (this.#connection !== undefined) return this.#connection.write(chunk);
    this.#early ??= [];
    this.#early.push(Buffer.from(chunk));
    this.#earlyBytes += chunk.length;
    return this.#earlyBytes <= EARLY_BYTES;
  }

  end(trailers?: HeaderList): void {
    if (this.#isOver || this.#hasEnded) return;
    this.#hasEnded = true;
    this.#trailers = trailers;
    this.#connection?.end(trailers);
  }

  resume(): void {
    if (!this.#isOver) this.#connection?.resume();
  }

  abort(failure: HttpFailure): void {
    if (this.#isOver) return;
    this.#isOver = true;
    if (this.#connection === undefined) this.#onWithdrawn(this);
    else this.#connection.abort(failure);
  }
}
