import type { Clock, Timer } from '@lictor/base';
import type { BodySink, HttpFailure, HttpHandler, HttpLayer, HttpRequest, ResponseSink } from '../http/exchange.ts';
import { getHeader, type HeaderList } from '../http/headers.ts';
import { DISCARD, failureReply, type LocalReply, replyLocally } from '../http/local-reply.ts';

/** The timeouts of a route. Undefined stands for the default, and `Infinity` for no timeout. */
export interface Timeouts {
  readonly requestMs: number | undefined;
  readonly idleMs: number | undefined;
}

const DEFAULT_REQUEST_MS = 15_000;
const DEFAULT_IDLE_MS = 300_000;
const REQUEST_TIMEOUT: LocalReply = { status: 504, reason: 'upstream request timeout', flags: 'UT' };
const IDLE_TIMEOUT: LocalReply = { status: 408, reason: 'stream timeout', flags: 'SI' };

/**
 * Ends requests that take too long or carry no data.
 *
 * 1. The request timeout starts when the request is complete, and covers all attempts.
 * 2. The default request timeout stops at the response's head. A configured one runs to the end of the response's body, except for upgrades
 *    and server-sent events.
 * 3. gRPC calls have neither default timeout: they bring their own deadlines, and a stream may send its head only with its first message.
 * 4. Upgraded connections and server-sent events have no default idle timeout.
 */
export function timeoutLayer(timeouts: Timeouts, clock: Clock): HttpLayer {
  return (next) => (request, response) => {
    const timed = new TimedResponse(timeouts, clock, request, response);
    timed.start(next);
    return new TimedRequest(timed);
  };
}

/** Enforces both timeouts with one timer. Data only updates a timestamp, and a timer that fires too early is set again. */
class TimedResponse implements ResponseSink {
  sink: BodySink = DISCARD;
  readonly #configured: Timeouts;
  readonly #clock: Clock;
  readonly #request: HttpRequest;
  readonly #response: ResponseSink;
  #requestMs: number;
  #idleMs: number;
  #activeAtMs: number;
  #sentAtMs: number;
  #status = 0;
  #openDirections = 1;
  #timer: Timer | undefined;

  constructor(configured: Timeouts, clock: Clock, request: HttpRequest, response: ResponseSink) {
    this.#configured = configured;
    this.#clock = clock;
    this.#request = request;
    this.#response = response;
    const isGrpc = request.hasBody && hasContentType(request.headers, 'application/grpc');
    this.#requestMs = configured.requestMs ?? (isGrpc ? Infinity : DEFAULT_REQUEST_MS);
    this.#idleMs = configured.idleMs ?? (isGrpc ? Infinity : DEFAULT_IDLE_MS);
    this.#activeAtMs = clock.monotonic();
    this.#sentAtMs = request.hasBody && request.upgrade === '' ? Infinity : this.#activeAtMs;
  }

  start(next: HttpHandler): void {
    this.#checkAfter(Math.min(this.#requestMs, this.#idleMs));
    this.sink = next(this.#request, this);
  }

  touch(): void {
    this.#activeAtMs = this.#clock.monotonic();
  }

  requestEnded(): void {
    this.touch();
    this.#sentAtMs = this.#activeAtMs;
    if (this.#status === 101) this.#endDirection();
  }

  stop(): void {
    this.#timer?.cancel();
  }

  head(status: number, headers: HeaderList, hasBody: boolean): void {
    this.#status = status;
    const isStream = status === 101 || hasContentType(headers, 'text/event-stream');
    if (isStream || this.#configured.requestMs === undefined) this.#requestMs = Infinity;
    if (isStream) this.#idleMs = this.#configured.idleMs ?? Infinity;
    if (status === 101) this.#openDirections++;
    if (hasBody) this.touch();
    else this.stop();
    this.#response.head(status, headers, hasBody);
  }

  write(chunk: Buffer): boolean {
    this.touch();
    return this.#response.write(chunk);
  }

  end(trailers?: HeaderList): void {
    this.#endDirection();
    this.#response.end(trailers);
  }

  resume(): void {
    this.#response.resume();
  }

  abort(failure: HttpFailure): void {
    this.stop();
    this.#abortResponse(failure, failureReply(failure));
  }

  #endDirection(): void {
    if (--this.#openDirections === 0) this.stop();
  }

  #checkAfter(delayMs: number): void {
    if (delayMs !== Infinity) this.#timer = this.#clock.setTimer(delayMs, () => this.#check());
  }

  #check(): void {
    const nowMs = this.#clock.monotonic();
    const requestLeftMs = this.#requestMs - Math.max(0, nowMs - this.#sentAtMs);
    const idleLeftMs = this.#idleMs - (nowMs - this.#activeAtMs);
    if (requestLeftMs > 0 && idleLeftMs > 0) return this.#checkAfter(Math.min(requestLeftMs, idleLeftMs));
    const isSent = this.#sentAtMs !== Infinity;
    const reply = requestLeftMs <= 0 ? REQUEST_TIMEOUT : IDLE_TIMEOUT;
    // A client that stops in the middle of its request is no failure of the instance.
    this.sink.abort({ kind: isSent ? 'timeout' : 'cancelled', reason: reply.reason });
    if (this.#status === 0) replyLocally(this.#request, this.#response, isSent ? { ...reply, status: 504 } : reply);
    else this.#abortResponse({ kind: 'timeout', reason: reply.reason }, reply);
  }

  #abortResponse(failure: HttpFailure, { flags = '' }: LocalReply): void {
    this.#request.notes.flags = flags;
    this.#request.notes.reason = failure.reason;
    this.#response.abort(failure);
  }
}

class TimedRequest implements BodySink {
  readonly #timed: TimedResponse;

  constructor(timed: TimedResponse) {
    this.#timed = timed;
  }

  write(chunk: Buffer): boolean {
    this.#timed.touch();
    return this.#timed.sink.write(chunk);
  }

  end(trailers?: HeaderList): void {
    this.#timed.requestEnded();
    this.#timed.sink.end(trailers);
  }

  resume(): void {
    this.#timed.sink.resume();
  }

  abort(failure: HttpFailure): void {
    this.#timed.stop();
    this.#timed.sink.abort(failure);
  }
}

function hasContentType(headers: HeaderList, type: string): boolean {
  return getHeader(headers, 'content-type')?.startsWith(type) === true;
}
