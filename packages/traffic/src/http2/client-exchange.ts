import type { ClientHttp2Stream } from 'node:http2';
import type { Clock } from '@lictor/protocol';
import type { BodySink, HttpFailure, HttpRequest, ResponseSink } from '../http/exchange.ts';
import type { HeaderList } from '../http/headers.ts';
import { decodeFields, forbidsBody } from './fields.ts';
import { CANCEL, END_STREAM_FLAG, endBody, ignoreError, linger, onEndStream, reset, writeBody } from './stream.ts';
import type { ReceiveWindows } from './windows.ts';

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
  onRefused(exchange: ClientExchange): void;
  onOver(exchange: ClientExchange): void;
}

/** One request to a server, and the sink for its body. It exists before its stream does, while the pool connects. */
export class ClientExchange implements BodySink {
  readonly fields: HeaderList;
  readonly hasBody: boolean;
  readonly #method: string;
  readonly #owner: ExchangeOwner;
  /** Undefined when the exchange is over. */
  #response: ResponseSink | undefined;
  #stream: ClientHttp2Stream | undefined;
  /** The chunks to write first on the next stream: the whole body while the request may be repeated, and otherwise its unsent part. */
  #chunks: Buffer[] = [];
  #replayBytes = 0;
  #repeatsLeft: number;
  #requestTrailers: HeaderList | undefined;
  #responseTrailers: HeaderList | undefined;
  #isRequestComplete: boolean;
  #hasHead = false;
  #hasEndStream = false;

  constructor(request: HttpRequest, fields: HeaderList, response: ResponseSink, owner: ExchangeOwner) {
    this.fields = fields;
    this.hasBody = request.hasBody;
    this.#method = request.method;
    this.#isRequestComplete = !request.hasBody;
    this.#response = response;
    this.#owner = owner;
    this.#repeatsLeft = owner.repeatsRefused ? MAX_REPEATS : 0;
  }

  start(stream: ClientHttp2Stream, windows: ReceiveWindows): void {
    this.#stream = stream;
    onEndStream(stream, () => {
      this.#hasEndStream = true;
    });
    stream.on('error', ignoreError);
    stream.on('response', (head, flags, fields) => this.#readResponse(stream, windows, head[':status'] ?? 0, flags, fields));
    // An end without END_STREAM is a failure, which `streamClosed` reports.
    stream.on('end', () =>
      this.#hasEndStream && this.#hasHead ? this.#complete(stream)?.end(this.#responseTrailers) : reset(stream, CANCEL),
    );
    if (!this.hasBody) return;

    stream.on('drain', () => this.#response?.resume());
    const chunks = this.#chunks;
    if (this.#repeatsLeft === 0) this.#commit();
    for (const chunk of chunks) stream.write(chunk);
    if (this.#isRequestComplete) endBody(stream, this.#requestTrailers);
    else if (chunks.length > 0 && !stream.writableNeedDrain) this.#response?.resume();
  }

  write(chunk: Buffer): boolean {
    if (this.#response === undefined) return true;
    const stream = this.#stream;
    if (this.#repeatsLeft > 0) this.#reserveForReplay(chunk.length);
    if (stream !== undefined && this.#repeatsLeft === 0) return writeBody(stream, chunk);
    if (chunk.length === 0) return true;
    const copy = Buffer.from(chunk);
    this.#chunks.push(copy);
    return stream?.writable === true && stream.write(copy);
  }

  end(trailers?: HeaderList): void {
    if (this.#response === undefined) return;
    this.#isRequestComplete = true;
    this.#requestTrailers = trailers;
    if (this.#stream !== undefined) endBody(this.#stream, trailers);
  }

  resume(): void {
    if (this.#stream?.isPaused() === true) this.#stream.resume();
  }

  abort(): void {
    if (this.#finish() !== undefined && this.#stream !== undefined) reset(this.#stream, CANCEL);
  }

  fail(failure: HttpFailure): void {
    const response = this.#response;
    this.abort();
    response?.abort(failure);
  }

  /** Ends the exchange, if it is not over, because its stream has closed. */
  streamClosed(stream: ClientHttp2Stream, explain: () => HttpFailure): void {
    if (this.#response === undefined) return;
    if (!this.#hasHead) return this.#repeatOrFail(explain());
    if (!this.#hasEndStream) return this.fail({ kind: 'reset', reason: explain().reason });
    // The server sent the whole response and closed the stream while our reader was paused. The unread rest is at most one window.
    stream.removeAllListeners('data');
    for (let chunk: unknown = stream.read(); Buffer.isBuffer(chunk); chunk = stream.read()) this.#deliver(chunk);
    this.#finish()?.end(this.#responseTrailers);
  }

  #repeatOrFail(failure: HttpFailure): void {
    if (failure.kind !== 'refused' || this.#repeatsLeft === 0) return this.fail(failure);
    this.#repeatsLeft--;
    this.#stream = undefined;
    this.#owner.onRefused(this);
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
    if (this.#stream !== undefined && this.#chunks.length > 0) this.#chunks = [];
  }

  #readResponse(stream: ClientHttp2Stream, windows: ReceiveWindows, status: number, flags: number, fields: readonly string[]): void {
    this.#hasHead = true;
    this.#commit();
    if ((flags & END_STREAM_FLAG) !== 0 || forbidsBody(this.#method, status)) {
      stream.resume();
      this.#complete(stream)?.head(status, decodeFields(fields), false);
      return;
    }
    stream.on('trailers', (_headers, _flags, trailers) => {
      this.#responseTrailers = decodeFields(trailers);
    });
    stream.on('data', (chunk: Buffer) => {
      if (!this.#deliver(chunk)) windows.pause(stream);
    });
    this.#response?.head(status, decodeFields(fields), true);
  }

  #deliver(chunk: Buffer): boolean {
    return this.#response?.write(chunk) ?? true;
  }

  /** Frees the stream of a complete response, and returns the response sink, on which the caller makes the last call. */
  #complete(stream: ClientHttp2Stream): ResponseSink | undefined {
    if (this.#response === undefined) return undefined;
    if (!this.#isRequestComplete) reset(stream, CANCEL);
    else if (!this.#hasEndStream || (this.hasBody && stream.sentTrailers === undefined)) linger(stream, this.#owner.clock, CANCEL);
    return this.#finish();
  }

  #finish(): ResponseSink | undefined {
    const response = this.#response;
    this.#response = undefined;
    this.#commit();
    if (response !== undefined) this.#owner.onOver(this);
    return response;
  }
}
