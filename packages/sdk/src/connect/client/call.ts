import { STATUS_CODES } from 'node:http';
import { Duplex, Readable } from 'node:stream';
import { toError } from '@lictor/base';
import { type BodySink, DISCARD, type HeaderList, type HttpHandler } from '@lictor/traffic/internal';
import { headerRecord } from '../header-list.ts';
import { MeshError } from '../mesh-error.ts';
import type { DispatchController, DispatchHandler } from './handler.ts';
import { type Chunks, type OutgoingRequest, toBuffer } from './request.ts';

const CANCELLED = { kind: 'cancelled', reason: 'the program has cancelled the request' } as const;
const ANSWERED = { kind: 'cancelled', reason: 'the response has ended before the request' } as const;

/**
 * Passes one request of undici to an upstream. The handler's last callback is exactly one of the response's end, an upgrade and an error.
 */
export class Call implements DispatchController {
  paused = false;
  reason: Error | null = null;
  readonly #handler: DispatchHandler;
  readonly #source: Readable | undefined;
  #upstream: BodySink = DISCARD;
  #headers: HeaderList = [];
  #trailers: HeaderList = [];
  #isOver = false;
  #isSending = false;
  #upgrade = '';
  /** The connection after an upgrade. */
  #socket: Duplex | undefined;
  #onWritable: (() => void) | undefined;

  constructor(handler: DispatchHandler, body: unknown) {
    this.#handler = handler;
    this.#source = body instanceof Readable ? body.on('error', (error) => this.abort(error)) : undefined;
  }

  get aborted(): boolean {
    return this.reason !== null;
  }

  get rawHeaders(): Buffer[] {
    return this.#headers.map((text) => Buffer.from(text, 'latin1'));
  }

  get rawTrailers(): Buffer[] {
    return this.#trailers.map((text) => Buffer.from(text, 'latin1'));
  }

  send(handle: HttpHandler, { head, body, length }: OutgoingRequest): void {
    if (this.aborted) return;
    this.#isSending = head.hasBody;
    this.#upgrade = head.upgrade;
    this.#upstream = handle(head, {
      head: (status, headers, hasBody) => this.#onHead(status, headers, hasBody),
      write: (chunk) => this.#onData(Buffer.from(chunk)),
      end: (trailers) => this.#onEnd(trailers ?? []),
      resume: () => this.#wakeWriter(),
      abort: ({ reason }) => this.abort(new MeshError('broken', reason)),
    });
    if (this.#isOver) this.#upstream.abort(ANSWERED);
    else if (Buffer.isBuffer(body)) {
      if (body.length > 0) this.#upstream.write(body);
      this.#endRequest();
    } else if (body !== undefined) this.#pump(body, length).catch((error: unknown) => this.abort(toError(error)));
  }

  abort(reason: Error = new DOMException('The request was aborted', 'AbortError')): void {
    this.#socket?.destroy(reason);
    if (this.#isOver) return;
    this.reason = reason;
    this.#finish();
    this.#upstream.abort(CANCELLED);
    this.#handler.onResponseError?.(this, reason);
  }

  pause(): void {
    this.paused = true;
  }

  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    this.#upstream.resume();
  }

  async #pump(body: Chunks, length: number | undefined): Promise<void> {
    let sent = 0;
    for await (const piece of body) {
      const chunk = toBuffer(piece);
      sent += chunk.length;
      // Bytes beyond the announced length would be read as the next request.
      if (this.#isOver || sent > (length ?? sent)) break;
      if (chunk.length > 0) await new Promise<void>((resolve) => this.#write(chunk, resolve));
    }
    if (sent !== (length ?? sent)) throw new MeshError('invalid', 'content-length is not the length of the body');
    this.#endRequest();
  }

  #write(chunk: Buffer, onWritable: () => void): void {
    this.#onWritable = onWritable;
    if (this.#upstream.write(chunk)) this.#wakeWriter();
  }

  #wakeWriter(): void {
    const onWritable = this.#onWritable;
    this.#onWritable = undefined;
    onWritable?.();
  }

  #endRequest(): void {
    this.#isSending = false;
    this.#upstream.end();
  }

  #onHead(status: number, headers: HeaderList, hasBody: boolean): void {
    if (this.#isOver) return;
    this.#headers = headers;
    try {
      if (status === 101) return this.#onUpgrade();
      this.#handler.onResponseStart?.(this, status, headerRecord(headers), STATUS_CODES[status] ?? '');
    } catch (error) {
      this.abort(toError(error));
    }
    if (!hasBody) this.#onEnd([]);
  }

  #onData(chunk: Buffer): boolean {
    try {
      if (this.#socket?.push(chunk) === false) this.pause();
      else if (!this.#isOver) this.#handler.onResponseData?.(this, chunk);
    } catch (error) {
      this.abort(toError(error));
    }
    return !this.paused;
  }

  #onEnd(trailers: HeaderList): void {
    this.#socket?.push(null);
    if (this.#isOver) return;
    this.#trailers = trailers;
    this.#finish();
    if (this.#isSending) this.#upstream.abort(ANSWERED);
    try {
      this.#handler.onResponseEnd?.(this, headerRecord(trailers));
    } catch (error) {
      this.#handler.onResponseError?.(this, toError(error));
    }
  }

  #onUpgrade(): void {
    this.#isOver = true;
    this.#socket = new Duplex({
      allowHalfOpen: false,
      read: () => this.resume(),
      write: (chunk: Buffer, _, done) => this.#write(chunk, done),
      final: (done) => {
        this.#endRequest();
        done();
      },
    });
    this.#socket.on('error', () => undefined).once('close', () => this.#upstream.abort(CANCELLED));
    // The connection pools remove hop-by-hop headers, but a WebSocket client checks `connection` and `upgrade`.
    this.#headers = [...this.#headers, 'connection', 'upgrade', 'upgrade', this.#upgrade];
    this.#handler.onRequestUpgrade?.(this, 101, headerRecord(this.#headers), this.#socket);
  }

  #finish(): void {
    this.#isOver = true;
    this.#source?.destroy();
    this.#wakeWriter();
  }
}
