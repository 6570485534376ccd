import type { BodySink, HttpFailure, HttpRequest, ResponseSink } from '../http/exchange.ts';
import { getHeader, type HeaderList } from '../http/headers.ts';
import { DISCARD } from '../http/local-reply.ts';
import type { HostChoice, Cluster } from './cluster.ts';

export interface AttemptOwner {
  /** Called with the head of the response. A result of false discards the response, because the request is retried. */
  accepts(status: number, headers: HeaderList, choice: HostChoice): boolean;
  /** Called when the attempt fails before its response has begun. */
  failed(failure: HttpFailure, choice: HostChoice): void;
}

/** The gRPC statuses that count as failures of an instance, with their HTTP equivalents (google.rpc.Code). */
const GRPC_FAILURES = new Map(Object.entries({ 2: 500, 4: 504, 13: 500, 14: 503, 15: 500 }));
const DISCARDED: HttpFailure = { kind: 'cancelled', reason: 'the request is sent again' };

/** Sends a request to one host, and keeps the host's load and failures up to date. */
export class Attempt implements ResponseSink {
  /** Takes the request's body. */
  sink: BodySink = DISCARD;
  readonly #owner: AttemptOwner;
  readonly #cluster: Cluster;
  readonly #choice: HostChoice;
  readonly #response: ResponseSink;
  #state: 'sent' | 'responding' | 'upgraded' | 'aborted' = 'sent';
  /** The directions that have to end before the host is free: the response, and after an upgrade the request too. */
  #openDirections = 1;

  constructor(owner: AttemptOwner, cluster: Cluster, choice: HostChoice, response: ResponseSink) {
    this.#owner = owner;
    this.#cluster = cluster;
    this.#choice = choice;
    this.#response = response;
  }

  /** The cluster must have counted the call with `tryStart`. */
  send(request: HttpRequest): void {
    const sink = this.#choice.host.pool.handle(request, this);
    if (this.#state === 'aborted') sink.abort(DISCARDED);
    else this.sink = sink;
  }

  endRequest(trailers: HeaderList | undefined): void {
    if (this.#state === 'upgraded') this.#endDirection();
    this.sink.end(trailers);
  }

  cancel(failure: HttpFailure): void {
    if (this.#state === 'aborted') return;
    if (this.#state === 'sent' && failure.kind === 'timeout') this.#cluster.record(this.#choice, 504);
    this.#stop();
    this.sink.abort(failure);
  }

  head(status: number, headers: HeaderList, hasBody: boolean): void {
    if (this.#state !== 'sent') return;
    this.#choice.host.silence.answered();
    const grpcFailure = hasBody ? undefined : GRPC_FAILURES.get(getHeader(headers, 'grpc-status') ?? '');
    this.#cluster.record(this.#choice, grpcFailure ?? status);
    if (!this.#owner.accepts(status, headers, this.#choice)) return this.cancel(DISCARDED);
    this.#state = status === 101 ? 'upgraded' : 'responding';
    if (status === 101) this.#openDirections++;
    if (!hasBody) this.#endDirection();
    this.#response.head(status, headers, hasBody);
  }

  write(chunk: Buffer): boolean {
    return this.#state === 'aborted' || this.#response.write(chunk);
  }

  end(trailers?: HeaderList): void {
    if (this.#state === 'aborted') return;
    this.#endDirection();
    this.#response.end(trailers);
  }

  resume(): void {
    if (this.#state !== 'aborted') this.#response.resume();
  }

  abort(failure: HttpFailure): void {
    const state = this.#state;
    if (state === 'aborted') return;
    this.#stop();
    if (state !== 'sent') return this.#response.abort(failure);
    if (failure.kind === 'connect' || failure.kind === 'reset') this.#cluster.record(this.#choice, 503, failure.kind === 'connect');
    this.#owner.failed(failure, this.#choice);
  }

  #endDirection(): void {
    if (--this.#openDirections === 0) this.#cluster.finished(this.#choice.host);
  }

  #stop(): void {
    this.#state = 'aborted';
    while (this.#openDirections > 0) this.#endDirection();
  }
}
