import type { Clock } from '@lictor/base';
import {
  type BodySink,
  grpcStatusOf,
  type HeaderList,
  type HttpFailure,
  type HttpHandler,
  type HttpRequest,
  type ResponseSink,
} from '@lictor/traffic/internal';
import { LOCAL_CLUSTER } from './envoy-labels.ts';
import type { SpanContext } from './trace-context.ts';

export type Direction = 'inbound' | 'upstream';

export interface ExchangeObserver {
  readonly direction: Direction;
  readonly clock: Clock;
  /** The cluster that inbound requests go to. Default: `local_app`. */
  readonly localCluster?: string;
  /** Called exactly once for each exchange. */
  ended(exchange: ObservedExchange): void;
}

const SWITCHING_PROTOCOLS = 101;
const NO_HEADERS: HeaderList = [];
/** The response flags of a request that passed the inbound rules and then failed on its way to or from the application. */
const FORWARDING_FLAGS = new Set(['UF', 'UC', 'UR', 'UT', 'UO', 'UPE', 'SI']);

/**
 * Passes a request and its response on unchanged, and records their status, sizes and duration. The observer is told of the end before the
 * client is, because a codec may abort the rest of the request as soon as the response is complete, which must not count as a failure.
 */
export class ObservedExchange implements ResponseSink {
  readonly request: HttpRequest;
  /** The target as the client has sent it, before any rewrite. */
  readonly target: string;
  /** Undefined when the request is not traced. */
  readonly span: SpanContext | undefined;
  /** The response's status code, or 0 while there is no response. */
  status = 0;
  responseHeaders = NO_HEADERS;
  trailers = NO_HEADERS;
  rxBytes = 0;
  txBytes = 0;
  durationMs = 0;
  readonly #response: ResponseSink;
  readonly #observer: ExchangeObserver;
  readonly #startedMs: number;
  #abort: { readonly flags: string; readonly reason: string } | undefined;
  #openBodies = 2;
  #hasEnded = false;

  constructor(request: HttpRequest, response: ResponseSink, observer: ExchangeObserver, span: SpanContext | undefined) {
    this.request = request;
    this.target = request.target;
    this.span = span;
    this.#response = response;
    this.#observer = observer;
    this.#startedMs = observer.clock.monotonic();
  }

  get direction(): Direction {
    return this.#observer.direction;
  }

  /** The target without its query, which may contain secrets. */
  get path(): string {
    return this.target.split('?', 1)[0] ?? '';
  }

  get isAborted(): boolean {
    return this.#abort !== undefined;
  }

  get flags(): string {
    return this.request.notes.flags || (this.#abort?.flags ?? '');
  }

  get reason(): string {
    return this.request.notes.reason || (this.#abort?.reason ?? '');
  }

  /** The cluster that the request was sent to, or empty when the proxy answered before it chose one. */
  get cluster(): string {
    const { cluster, flags, reason } = this.request.notes;
    if (this.direction === 'upstream') return cluster;
    return reason === '' || FORWARDING_FLAGS.has(flags) ? (this.#observer.localCluster ?? LOCAL_CLUSTER.cluster) : '';
  }

  get grpcStatus(): number | undefined {
    return grpcStatusOf(this);
  }

  sendTo(next: HttpHandler): BodySink {
    return new ObservedRequestBody(this, next(this.request, this));
  }

  head(status: number, headers: HeaderList, hasBody: boolean): void {
    this.status = status;
    this.responseHeaders = headers;
    if (!hasBody) this.#finish();
    this.#response.head(status, headers, hasBody);
  }

  write(chunk: Buffer): boolean {
    this.txBytes += chunk.length;
    return this.#response.write(chunk);
  }

  end(trailers?: HeaderList): void {
    this.trailers = trailers ?? NO_HEADERS;
    if (this.status === SWITCHING_PROTOCOLS) this.bodyEnded();
    else this.#finish();
    this.#response.end(trailers);
  }

  resume(): void {
    this.#response.resume();
  }

  abort(failure: HttpFailure): void {
    this.aborted(failure.kind === 'timeout' ? 'UT' : 'UC', failure);
    this.#response.abort(failure);
  }

  /** Records the end of one direction. An upgraded connection is finished only when both directions have ended. */
  bodyEnded(): void {
    if (--this.#openBodies === 0) this.#finish();
  }

  aborted(flags: string, { reason }: HttpFailure): void {
    this.#abort = { flags, reason };
    this.#finish();
  }

  #finish(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.durationMs = this.#observer.clock.monotonic() - this.#startedMs;
    this.#observer.ended(this);
  }
}

class ObservedRequestBody implements BodySink {
  readonly #exchange: ObservedExchange;
  readonly #next: BodySink;

  constructor(exchange: ObservedExchange, next: BodySink) {
    this.#exchange = exchange;
    this.#next = next;
  }

  write(chunk: Buffer): boolean {
    this.#exchange.rxBytes += chunk.length;
    return this.#next.write(chunk);
  }

  end(trailers?: HeaderList): void {
    this.#exchange.bodyEnded();
    this.#next.end(trailers);
  }

  resume(): void {
    this.#next.resume();
  }

  abort(failure: HttpFailure): void {
    this.#exchange.aborted('DC', failure);
    this.#next.abort(failure);
  }
}
