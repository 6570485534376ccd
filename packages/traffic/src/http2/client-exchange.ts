import type { Clock, Timer } from '@lictor/base';
import type { BodySink, HttpFailure, HttpRequest, ResponseSink } from '../http/exchange.ts';
import { type HeaderList, removeHeader } from '../http/headers.ts';
import { endsWithHead } from '../http1/syntax.ts';
import { ByteQueue } from './core/byte-queue.ts';
import { CANCEL, PROTOCOL_ERROR, REFUSED_STREAM } from './core/frame.ts';
import type { MessageHead } from './core/message-head.ts';
import type { Stream, StreamEnd, StreamHandler } from './core/stream.ts';

/** How long a stream whose exchange is over may take to end by itself. */
const LINGER_MS = 1000;
/** A refused request is sent again at most this many times, and only while its body fits gRPC's default limit for a message. */
const MAX_REPEATS = 5;
const MAX_REPLAY_BYTES = 4 * 1024 * 1024 + 1024;

/** What an exchange needs of its pool. */
export interface ExchangeOwner {
  readonly clock: Clock;
  /** Whether refused requests are sent again. */
  readonly repeatsRefused: boolean;
  /** The remaining budget, in bytes, for bodies that are kept to be sent again. All exchanges of the pool reserve from it and give back. */
  spareReplayBytes: number;
  /** Called when the server has refused the exchange's stream, so that the pool gives it another. */
  enqueue(exchange: ClientExchange): void;
  onOver(exchange: ClientExchange): void;
}

/** One request to a server, and the sink for its body. It exists before its stream does, while the pool connects. */
export class ClientExchange implements BodySink, StreamHandler {
  readonly #fields: HeaderList;
  readonly #hasBody: boolean;
  readonly #method: string;
  readonly #owner: ExchangeOwner;
  /** Undefined when the exchange is over. */
  #response: ResponseSink | undefined;
  #stream: Stream | undefined;
  /** The bytes to write first on the next stream: the whole body while the request may be repeated, and otherwise its unsent part. */
  #kept: ByteQueue | undefined;
  #replayBytes = 0;
  #repeatsLeft: number;
  #trailers: HeaderList | undefined;
  #isRequestComplete: boolean;
  #hasHead = false;
  #wasIdle = false;
  #linger: Timer | undefined;

  constructor(request: HttpRequest, fields: HeaderList, response: ResponseSink, owner: ExchangeOwner) {
    this.#fields = fields;
    this.#hasBody = request.hasBody;
    this.#method = request.method;
    this.#isRequestComplete = !request.hasBody;
    this.#response = response;
    this.#owner = owner;
    this.#repeatsLeft = owner.repeatsRefused ? MAX_REPEATS : 0;
  }

  /** `wasIdle` says that the connection was idle before this stream, so the server may have closed it meanwhile. */
  start(stream: Stream, wasIdle: boolean): void {
    this.#stream = stream;
    this.#wasIdle = wasIdle;
    stream.sendHead(this.#fields, !this.#hasBody);
    if (!this.#hasBody) return;
    const kept = this.#kept;
    if (this.#repeatsLeft === 0) this.#commit();
    let hasRoom = false;
    if (kept !== undefined) for (const chunk of kept.peekAll()) hasRoom = stream.write(chunk);
    if (this.#isRequestComplete) stream.end(this.#trailers);
    else if (hasRoom) this.#response?.resume();
  }

  write(chunk: Buffer): boolean {
    if (this.#response === undefined || chunk.length === 0) return true;
    if (this.#repeatsLeft > 0) this.#reserveForReplay(chunk.length);
    if (this.#stream === undefined || this.#repeatsLeft > 0) (this.#kept ??= new ByteQueue()).push(chunk);
    return this.#stream?.write(chunk) ?? false;
  }

  end(trailers?: HeaderList): void {
    if (this.#response === undefined) return;
    this.#isRequestComplete = true;
    this.#trailers = trailers;
    this.#stream?.end(trailers);
  }

  resume(): void {
    this.#stream?.resume();
  }

  abort(): void {
    if (this.#finish() !== undefined) this.#stream?.reset(CANCEL);
  }

  fail(failure: HttpFailure): void {
    const response = this.#response;
    this.abort();
    response?.abort(failure);
  }

  onHead(head: MessageHead, endsStream: boolean): void {
    const stream = this.#stream;
    const status = Number(head.status);
    const hasNoBody = endsWithHead(this.#method, status);
    // The length of a response to HEAD, or of a 304, is that of the body which a GET would have brought.
    const isLengthWrong = (head.contentLength ?? 0) > 0 && (status === 204 || (endsStream && !hasNoBody));
    if (!head.isResponse || isLengthWrong || (status < 200 && endsStream)) return stream?.refuse(PROTOCOL_ERROR);
    if (status < 200) return;
    if (status === 204) removeHeader(head.headers, 'content-length');
    stream?.expectBody(hasNoBody ? 0 : head.contentLength);
    this.#hasHead = true;
    this.#commit();
    if (endsStream || hasNoBody) this.#complete(endsStream)?.head(status, head.headers, false);
    else this.#response?.head(status, head.headers, true);
  }

  onData(chunk: Buffer): boolean {
    return this.#response?.write(chunk) ?? true;
  }

  onEnd(trailers: HeaderList | undefined): void {
    this.#complete(true)?.end(trailers);
  }

  onDrain(): void {
    if (!this.#isRequestComplete) this.#response?.resume();
  }

  onClose(end: StreamEnd): void {
    this.#linger?.cancel();
    if (this.#response === undefined) return;
    const failure = failureOf(end, this.#wasIdle);
    if (this.#hasHead) return this.fail({ kind: 'reset', reason: failure.reason });
    if (failure.kind !== 'refused' || this.#repeatsLeft === 0) return this.fail(failure);
    this.#repeatsLeft--;
    this.#stream = undefined;
    this.#owner.enqueue(this);
  }

  #reserveForReplay(bytes: number): void {
    if (this.#replayBytes + bytes > MAX_REPLAY_BYTES || bytes > this.#owner.spareReplayBytes) return this.#commit();
    this.#replayBytes += bytes;
    this.#owner.spareReplayBytes -= bytes;
  }

  /** From now on the request is not repeated, so the part of its body that a stream has taken is released. */
  #commit(): void {
    this.#repeatsLeft = 0;
    this.#owner.spareReplayBytes += this.#replayBytes;
    this.#replayBytes = 0;
    if (this.#stream !== undefined) this.#kept = undefined;
  }

  /** Frees the stream of a complete response, and returns the response sink, on which the caller makes the last call. */
  #complete(hasStreamEnded: boolean): ResponseSink | undefined {
    const response = this.#finish();
    const stream = this.#stream;
    if (response === undefined || stream === undefined) return response;
    if (!this.#isRequestComplete) stream.reset(CANCEL);
    else if (!hasStreamEnded || !stream.hasSentEnd) this.#linger = this.#owner.clock.setTimer(LINGER_MS, () => stream.reset(CANCEL));
    return response;
  }

  #finish(): ResponseSink | undefined {
    const response = this.#response;
    this.#response = undefined;
    this.#commit();
    if (response !== undefined) this.#owner.onOver(this);
    return response;
  }
}

function failureOf(end: StreamEnd, wasIdle: boolean): HttpFailure {
  if (end === REFUSED_STREAM) return { kind: 'refused', reason: 'the server has refused the stream' };
  if (end === 'lost') return { kind: wasIdle ? 'stale' : 'reset', reason: 'the connection closed before the response was complete' };
  return { kind: 'reset', reason: `the stream was reset with the HTTP/2 error code ${end}`, isMalformed: end === PROTOCOL_ERROR };
}
