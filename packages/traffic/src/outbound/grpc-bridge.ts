import type { BodySink, HttpFailure, HttpLayer, HttpRequest, ResponseSink } from '../http/exchange.ts';
import { getHeader, type HeaderList, setHeader } from '../http/headers.ts';
import { DISCARD, replyLocally } from '../http/local-reply.ts';
import { BodyBuffer } from './body-buffer.ts';

/** The largest response that the bridge buffers. It is the same as Envoy's limit. */
const MAX_RESPONSE_BYTES = 1024 * 1024;
const TOO_LARGE = `the response is larger than the ${MAX_RESPONSE_BYTES} bytes that a gRPC call over HTTP/1.1 may get`;
const GRPC_CONTENT_TYPE = /^application\/grpc(?:\+|$)/;

/**
 * Lets clients of HTTP/1.1, which seldom read trailers, make unary gRPC calls, as Envoy's filter `grpc_http1_bridge` does. The response is held
 * back until its trailers arrive. Their `grpc-status` and `grpc-message` become headers, and a call that has failed gets the status 503.
 * A response that consists only of headers passes unchanged.
 */
export const grpcBridge: HttpLayer = (next) => (request, response) => {
  // A call through the SDK has no socket and does not really use HTTP/1.1, so it can take the trailers as they are.
  const isHttp1 = request.version !== 'HTTP/2' && request.caller.socket !== undefined;
  if (!isHttp1 || request.upgrade !== '' || !GRPC_CONTENT_TYPE.test(getHeader(request.headers, 'content-type') ?? ''))
    return next(request, response);
  const bridged = new BridgedResponse(request, response);
  bridged.sink = next(request, bridged);
  return bridged.sink;
};

class BridgedResponse implements ResponseSink {
  sink: BodySink = DISCARD;
  readonly #request: HttpRequest;
  readonly #response: ResponseSink;
  /** The buffered response. Undefined before its head, and after it has been passed on or refused. */
  #held: { readonly status: number; readonly headers: HeaderList; readonly body: BodyBuffer } | undefined;

  constructor(request: HttpRequest, response: ResponseSink) {
    this.#request = request;
    this.#response = response;
  }

  head(status: number, headers: HeaderList, hasBody: boolean): void {
    if (hasBody) this.#held = { status, headers, body: new BodyBuffer() };
    else this.#response.head(status, headers, false);
  }

  write(chunk: Buffer): boolean {
    this.#held?.body.write(chunk);
    if ((this.#held?.body.size ?? 0) > MAX_RESPONSE_BYTES) {
      this.#held = undefined;
      this.sink.abort({ kind: 'cancelled', reason: TOO_LARGE });
      replyLocally(this.#request, this, { status: 500, reason: TOO_LARGE });
    }
    return true;
  }

  end(trailers: HeaderList = []): void {
    if (this.#held === undefined) return;
    const { status, headers, body } = this.#held;
    this.#held = undefined;
    for (const name of ['grpc-status', 'grpc-message']) {
      const value = getHeader(trailers, name);
      if (value !== undefined) setHeader(headers, name, value);
    }
    if (this.#request.method !== 'HEAD') setHeader(headers, 'content-length', String(body.size));
    const hasFailed = (getHeader(trailers, 'grpc-status') ?? '0') !== '0';
    this.#response.head(hasFailed ? 503 : status, headers, true);
    body.end(undefined);
    body.replay(this.#response);
  }

  resume(): void {
    this.#response.resume();
  }

  abort(failure: HttpFailure): void {
    this.#held = undefined;
    this.#response.abort(failure);
  }
}
