import type { ServerHttp2Stream, ServerStreamResponseOptions } from 'node:http2';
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
const WITH_WHOLE_BODY = { waitForTrailers: false, sendDate: false };
const WITHOUT_BODY = { endStream: true, sendDate: false };
/** A response is held back only while its body fits into one frame. */
const MAX_HELD_BYTES = 16 * 1024;

/** The beginning of a response, which waits for its end until the event loop has handled all input of its turn. */
interface HeldResponse {
  readonly fields: HeaderList;
  body: Buffer | undefined;
}

/** One request that a client has sent, and the sink for its response. */
export class ServerExchange implements ResponseSink {
  readonly #stream: ServerHttp2Stream;
  readonly #clock: Clock;
  readonly #method: string;
  /** Created when the response first has to wait for the client, which most responses never do. */
  #stall: Deadline | undefined;
  #sink: BodySink = DISCARD;
  #held: HeldResponse | undefined;
  #isRequestComplete: boolean;
  #isOver = false;
  /** Kept for the request's sink when the exchange ends before the handler has returned it. */
  #failure: HttpFailure | undefined;

  constructor(stream: ServerHttp2Stream, request: HttpRequest, clock: Clock) {
    this.#stream = stream;
    this.#clock = clock;
    this.#method = request.method;
    this.#isRequestComplete = !request.hasBody;
  }

  start(request: HttpRequest, handler: HttpHandler, windows: ReceiveWindows): void {
    const sink = handler(request, this);
    if (this.#failure !== undefined) sink.abort(this.#failure);
    if (this.#isOver) return;
    this.#sink = sink;
    if (request.hasBody) this.#readBody(windows);
  }

  head(status: number, headers: HeaderList, hasBody: boolean): void {
    if (this.#isOver || !isOpen(this.#stream)) return;
    const fields = encodeFields([':status', String(status)], headers);
    if (fields === undefined) return this.fail(BAD_HEAD);
    // Node sends no body with a 205 either.
    const sendsBody = hasBody && status !== 205 && !forbidsBody(this.#method, status);
    if (sendsBody) {
      this.#held = { fields, body: undefined };
      setImmediate(() => this.#endTurn());
    } else if (this.#respond(fields, WITHOUT_BODY) && !hasBody) this.#complete();
  }

  write(chunk: Buffer): boolean {
    const held = this.#held;
    if (held !== undefined && held.body === undefined && chunk.length <= MAX_HELD_BYTES) {
      held.body = Buffer.from(chunk);
      return true;
    }
    this.#release();
    const wasFull = this.#stream.writableNeedDrain;
    if (this.#isOver || writeBody(this.#stream, chunk)) return true;
    if (!wasFull) this.#waitForClient();
    return false;
  }

  /** A response that is complete while it is held and has no trailers ends with its DATA frame, which saves a frame and a write. */
  end(trailers?: HeaderList): void {
    if (trailers !== undefined) this.#release();
    if (this.#isOver) return;
    const stream = this.#stream;
    const held = this.#held;
    this.#held = undefined;
    if (held === undefined) {
      if (!stream.writableNeedDrain) this.#waitForClient();
      endBody(stream, trailers);
    } else if (this.#respond(held.fields, WITH_WHOLE_BODY)) stream.end(held.body);
    if (!this.#isOver) this.#complete();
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
    this.#release();
    if (this.#isOver) return;
    reset(this.#stream, INTERNAL_ERROR);
    this.#finish(failure);
  }

  /** Node has sent a whole response by now, unless the client's window is closed. */
  #endTurn(): void {
    if (this.#held !== undefined) this.#release();
    else if (this.#isOver && isOpen(this.#stream)) this.#waitForClient();
  }

  /** Limits the time for which a client that does not read can hold the stream, its buffers and the handler. */
  #waitForClient(): void {
    const stream = this.#stream;
    if (stream.destroyed) return;
    if (this.#stall === undefined) {
      const stall = new Deadline(this.#clock, () => {
        reset(stream, INTERNAL_ERROR);
        this.#finish(STALLED);
      });
      stream.once('close', () => stall.cancel());
      stream.on('drain', () => {
        stall.set(NEVER);
        this.#sink.resume();
      });
      this.#stall = stall;
    }
    this.#stall.set(STALL_MS);
  }

  /** Sends what is held as the beginning of a response whose end, with or without trailers, comes later. */
  #release(): void {
    const held = this.#held;
    if (held === undefined) return;
    this.#held = undefined;
    if (isOpen(this.#stream) && this.#respond(held.fields, WITH_BODY) && held.body !== undefined) this.write(held.body);
  }

  /** Sends the head. When Node refuses it, the exchange fails and the result is false. */
  #respond(fields: HeaderList, options: ServerStreamResponseOptions): boolean {
    try {
      this.#stream.respond(fields, options);
      return true;
    } catch {
      this.fail(BAD_HEAD);
      return false;
    }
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
