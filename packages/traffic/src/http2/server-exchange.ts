import type { ServerHttp2Stream } from 'node:http2';
import type { Clock } from '@lictor/protocol';
import { Deadline, NEVER, STALL_MS } from '../http/deadline.ts';
import type { BodySink, HttpFailure, HttpHandler, HttpRequest, ResponseSink } from '../http/exchange.ts';
import { MAX_HEADER_BYTES } from '../http/header-limits.ts';
import type { HeaderList } from '../http/headers.ts';
import { DISCARD } from '../http/local-reply.ts';
import { decodeFields, encodeFields, forbidsBody, sizeOf } from './fields.ts';
import { endBody, INTERNAL_ERROR, isOpen, linger, NO_ERROR, reset, writeBody } from './stream.ts';
import type { ReceiveWindows } from './windows.ts';

const ANSWERED: HttpFailure = { kind: 'cancelled', reason: 'the response was complete before the request' };
const BAD_HEAD: HttpFailure = { kind: 'reset', reason: 'the status or the headers of the response cannot be sent in HTTP/2' };
const LARGE_TRAILERS: HttpFailure = { kind: 'reset', reason: 'the trailers of the request are too large' };
const STALLED: HttpFailure = { kind: 'timeout', reason: 'the client was too slow' };
const WITH_BODY = { waitForTrailers: true, sendDate: false };
const WITHOUT_BODY = { endStream: true, sendDate: false };

/** One request that a client has sent, and the sink for its response. */
export class ServerExchange implements ResponseSink {
  readonly #stream: ServerHttp2Stream;
  readonly #clock: Clock;
  readonly #method: string;
  /** Runs while the response waits for the client, which could otherwise hold the stream, its buffers and the handler for ever. */
  readonly #stall: Deadline;
  #sink: BodySink = DISCARD;
  #isRequestComplete: boolean;
  #isOver = false;
  /** Kept for the request's sink when the exchange ends before the handler has returned it. */
  #failure: HttpFailure | undefined;

  constructor(stream: ServerHttp2Stream, request: HttpRequest, clock: Clock) {
    this.#stream = stream;
    this.#clock = clock;
    this.#method = request.method;
    this.#isRequestComplete = !request.hasBody;
    this.#stall = new Deadline(clock, () => {
      reset(stream, INTERNAL_ERROR);
      this.#finish(STALLED);
    });
    stream.once('close', () => this.#stall.cancel());
  }

  start(request: HttpRequest, handler: HttpHandler, windows: ReceiveWindows): void {
    const sink = handler(request, this);
    if (this.#failure !== undefined) sink.abort(this.#failure);
    if (this.#isOver) return;
    this.#sink = sink;
    this.#stream.on('drain', () => {
      this.#stall.set(NEVER);
      this.#sink.resume();
    });
    if (request.hasBody) this.#readBody(windows);
  }

  head(status: number, headers: HeaderList, hasBody: boolean): void {
    if (this.#isOver || !isOpen(this.#stream)) return;
    const fields = encodeFields([':status', String(status)], headers);
    if (fields === undefined) return this.fail(BAD_HEAD);
    // Node sends no body with a 205 either.
    const sendsBody = hasBody && status !== 205 && !forbidsBody(this.#method, status);
    try {
      this.#stream.respond(fields, sendsBody ? WITH_BODY : WITHOUT_BODY);
    } catch {
      return this.fail(BAD_HEAD);
    }
    if (!hasBody) this.#complete();
  }

  write(chunk: Buffer): boolean {
    const wasFull = this.#stream.writableNeedDrain;
    if (this.#isOver || writeBody(this.#stream, chunk)) return true;
    if (!wasFull) this.#stall.set(STALL_MS);
    return false;
  }

  end(trailers?: HeaderList): void {
    if (this.#isOver) return;
    if (!this.#stream.destroyed && !this.#stream.writableNeedDrain) this.#stall.set(STALL_MS);
    endBody(this.#stream, trailers);
    this.#complete();
  }

  resume(): void {
    if (this.#stream.isPaused()) this.#stream.resume();
  }

  abort(): void {
    this.#sink = DISCARD;
    this.fail(undefined);
  }

  /** Resets the stream and tells the handler why, unless the exchange is over. */
  fail(failure: HttpFailure | undefined): void {
    if (this.#isOver) return;
    reset(this.#stream, INTERNAL_ERROR);
    this.#finish(failure);
  }

  #readBody(windows: ReceiveWindows): void {
    const stream = this.#stream;
    let trailers: HeaderList | undefined;
    stream.on('data', (chunk: Buffer) => {
      if (!this.#sink.write(chunk) && !this.#isOver) windows.pause(stream);
    });
    stream.on('trailers', (_headers, _flags, fields) => {
      if (sizeOf(fields) > MAX_HEADER_BYTES) this.fail(LARGE_TRAILERS);
      else trailers = decodeFields(fields);
    });
    stream.on('end', () => {
      // Node also ends the body of a stream that was reset.
      if (!isOpen(stream)) return;
      this.#isRequestComplete = true;
      this.#sink.end(trailers);
    });
  }

  #complete(): void {
    if (this.#isRequestComplete) return this.#finish(undefined);
    linger(this.#stream, this.#clock, NO_ERROR);
    this.#finish(ANSWERED);
  }

  #finish(failure: HttpFailure | undefined): void {
    const sink = this.#sink;
    this.#sink = DISCARD;
    this.#isOver = true;
    this.#failure = failure;
    if (failure !== undefined) sink.abort(failure);
  }
}
