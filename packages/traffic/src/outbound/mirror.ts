import type { Clock, Random, Timer } from '@lictor/base';
import type { Counter } from '../counters/counter.ts';
import { type BodySink, type HttpHandler, type HttpLayer, type HttpRequest, RequestNotes, type ResponseSink } from '../http/exchange.ts';
import type { HeaderList } from '../http/headers.ts';
import { DISCARD } from '../http/local-reply.ts';

export interface Mirror {
  readonly percent: number;
  /** The handler of the service that gets the copies, if it is known. */
  readonly target: () => HttpHandler | undefined;
  /** Counts the copies in progress. It outlives the layer, so that an update does not reset its limit. */
  readonly copies: Counter;
}

const MAX_COPIES = 128;
const MAX_BACKLOG_BYTES = 1024 * 1024;
const MAX_DURATION_MS = 15_000;

/** The type of its notes marks a request as a copy. */
class CopyNotes extends RequestNotes {}

/** Sends copies of a share of the requests to another service, and discards the responses. A copy that falls behind is aborted. */
export function mirrorLayer({ percent, target, copies }: Mirror, clock: Clock, random: Random): HttpLayer {
  return (next) => (request, response) => {
    const handler = request.upgrade === '' && random.float() * 100 < percent ? target() : undefined;
    if (handler === undefined || !copies.tryAdd(MAX_COPIES)) return next(request, response);
    const shadow = shadowOf(request);
    const sink = next(request, response);
    const copy = new MirroredRequest(copies, clock);
    copy.send(handler, shadow);
    return request.hasBody ? tee(sink, copy) : sink;
  };
}

/** Gives a request a host. As in Envoy, the host of a copy gets the suffix `-shadow`, by which a service can recognise it. */
export function setHost(request: HttpRequest, host: string): void {
  request.authority = request.notes instanceof CopyNotes ? host.replace(/^[^:[]+/, '$&-shadow') : host;
}

function shadowOf(request: HttpRequest): HttpRequest {
  const { method, target, authority, headers, hasBody, upgrade, version, caller } = request;
  const copy = { method, target, authority, headers: [...headers], hasBody, upgrade, version, caller, notes: new CopyNotes() };
  setHost(copy, authority);
  return copy;
}

function tee(sink: BodySink, copy: MirroredRequest): BodySink {
  return {
    write(chunk) {
      copy.writeRequest(chunk);
      return sink.write(chunk);
    },
    end(trailers) {
      copy.endRequest(trailers?.slice());
      sink.end(trailers);
    },
    resume: () => sink.resume(),
    abort(failure) {
      copy.abort();
      sink.abort(failure);
    },
  };
}

class MirroredRequest implements ResponseSink {
  readonly #copies: Counter;
  readonly #timer: Timer;
  #sink = DISCARD;
  #isSent = false;
  #isReleased = false;
  #backlogBytes = 0;

  /** @param copies Has counted this copy already */
  constructor(copies: Counter, clock: Clock) {
    this.#copies = copies;
    this.#timer = clock.setTimer(MAX_DURATION_MS, () => this.abort());
  }

  send(handler: HttpHandler, request: HttpRequest): void {
    this.#isSent = !request.hasBody;
    this.#sink = handler(request, this);
    if (this.#isReleased) this.end();
  }

  writeRequest(chunk: Buffer): void {
    if (!this.#sink.write(chunk)) this.#backlogBytes += chunk.length;
    if (this.#backlogBytes > MAX_BACKLOG_BYTES) this.abort();
  }

  endRequest(trailers: HeaderList | undefined): void {
    this.#isSent = true;
    this.#sink.end(trailers);
  }

  head(_status: number, _headers: HeaderList, hasBody: boolean): void {
    if (!hasBody) this.end();
  }

  write(): boolean {
    return true;
  }

  end(): void {
    if (this.#isSent) this.#release();
    else this.abort();
  }

  resume(): void {
    this.#backlogBytes = 0;
  }

  abort(): void {
    const sink = this.#sink;
    this.#release();
    sink.abort({ kind: 'cancelled', reason: 'the mirrored request is given up' });
  }

  #release(): void {
    this.#sink = DISCARD;
    this.#timer.cancel();
    if (!this.#isReleased) this.#copies.add(-1);
    this.#isReleased = true;
  }
}
