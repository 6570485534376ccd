import type { ClientHttp2Stream } from 'node:http2';
import type { Clock } from '@lictor/protocol';
import type { BodySink, HttpFailure, HttpRequest, ResponseSink } from '../http/exchange.ts';
import type { HeaderList } from '../http/headers.ts';
import { decodeFields, forbidsBody } from './fields.ts';
import { CANCEL, END_STREAM_FLAG, endBody, ignoreError, linger, onEndStream, reset, writeBody } from './stream.ts';

/** One request to a server, and the sink for its body. It exists before its stream does, while the pool connects. */
export class ClientExchange implements BodySink {
  readonly fields: HeaderList;
  readonly hasBody: boolean;
  readonly #method: string;
  readonly #clock: Clock;
  readonly #onOver: (exchange: ClientExchange) => void;
  /** Undefined when the exchange is over. */
  #response: ResponseSink | undefined;
  #stream: ClientHttp2Stream | undefined;
  readonly #earlyChunks: Buffer[] = [];
  #requestTrailers: HeaderList | undefined;
  #responseTrailers: HeaderList | undefined;
  #isRequestComplete: boolean;
  #hasHead = false;
  #hasEndStream = false;

  constructor(request: HttpRequest, fields: HeaderList, response: ResponseSink, clock: Clock, onOver: (exchange: ClientExchange) => void) {
    this.fields = fields;
    this.hasBody = request.hasBody;
    this.#method = request.method;
    this.#isRequestComplete = !request.hasBody;
    this.#response = response;
    this.#clock = clock;
    this.#onOver = onOver;
  }

  start(stream: ClientHttp2Stream): void {
    this.#stream = stream;
    onEndStream(stream, () => {
      this.#hasEndStream = true;
    });
    stream.on('error', ignoreError);
    stream.on('response', (head, flags, fields) => this.#readResponse(stream, head[':status'] ?? 0, flags, fields));
    // An end without END_STREAM is a failure, which `streamClosed` reports.
    stream.on('end', () =>
      this.#hasEndStream && this.#hasHead ? this.#complete(stream)?.end(this.#responseTrailers) : reset(stream, CANCEL),
    );
    if (!this.hasBody) return;

    stream.on('drain', () => this.#response?.resume());
    const chunks = this.#earlyChunks.splice(0);
    for (const chunk of chunks) stream.write(chunk);
    if (this.#isRequestComplete) endBody(stream, this.#requestTrailers);
    else if (chunks.length > 0 && !stream.writableNeedDrain) this.#response?.resume();
  }

  write(chunk: Buffer): boolean {
    if (this.#response === undefined) return true;
    if (this.#stream !== undefined) return writeBody(this.#stream, chunk);
    this.#earlyChunks.push(Buffer.from(chunk));
    return false;
  }

  end(trailers?: HeaderList): void {
    if (this.#response === undefined) return;
    this.#isRequestComplete = true;
    if (this.#stream === undefined) this.#requestTrailers = trailers;
    else endBody(this.#stream, trailers);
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
    if (!this.#hasHead) return this.fail(explain());
    if (!this.#hasEndStream) return this.fail({ kind: 'reset', reason: explain().reason });
    // The server has sent everything and left while the reader was behind. The rest is at most one window.
    stream.removeAllListeners('data');
    for (let chunk: unknown = stream.read(); Buffer.isBuffer(chunk); chunk = stream.read()) this.#deliver(chunk);
    this.#finish()?.end(this.#responseTrailers);
  }

  #readResponse(stream: ClientHttp2Stream, status: number, flags: number, fields: readonly string[]): void {
    this.#hasHead = true;
    if ((flags & END_STREAM_FLAG) !== 0 || forbidsBody(this.#method, status)) {
      stream.resume();
      this.#complete(stream)?.head(status, decodeFields(fields), false);
      return;
    }
    stream.on('trailers', (_headers, _flags, trailers) => {
      this.#responseTrailers = decodeFields(trailers);
    });
    stream.on('data', (chunk: Buffer) => {
      if (!this.#deliver(chunk)) stream.pause();
    });
    this.#response?.head(status, decodeFields(fields), true);
  }

  #deliver(chunk: Buffer): boolean {
    return this.#response?.write(chunk) ?? true;
  }

  /** Frees the stream of a complete response, and returns the sink that is still to hear of the end. */
  #complete(stream: ClientHttp2Stream): ResponseSink | undefined {
    if (this.#response === undefined) return undefined;
    if (!this.#isRequestComplete) reset(stream, CANCEL);
    else if (!this.#hasEndStream || (this.hasBody && stream.sentTrailers === undefined)) linger(stream, this.#clock, CANCEL);
    return this.#finish();
  }

  #finish(): ResponseSink | undefined {
    const response = this.#response;
    this.#response = undefined;
    if (response !== undefined) this.#onOver(this);
    return response;
  }
}
