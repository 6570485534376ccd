import type { TLSSocket } from 'node:tls';
import { type ByteEnd, type EndHandler, type Outbox, type Refusal, StreamFailure } from '@lictor/traffic/internal';
import { encodeFrame, encodeHeader, FRAME, FRAME_HEADER_BYTES, FrameError, MAX_DATA_BYTES } from './frame.ts';

export interface StreamOwner {
  /** The stream has finished in both directions. */
  finished(): void;
  /** This side aborts the stream. */
  reset(refusal: Refusal): void;
}

const FINISH = encodeFrame(FRAME.finish);
/** All streams share this buffer, because the outbox copies it before it returns. */
const header = Buffer.alloc(FRAME_HEADER_BYTES);
/** Bytes that are buffered until a handler reads the stream. The connection is paused beyond that. */
const EARLY_BYTES = 64 * 1024;

/** The stream that a tunnel carries at present, as one end of a relay. */
export class TunnelStream implements ByteEnd {
  readonly #socket: TLSSocket;
  readonly #outbox: Outbox;
  readonly #owner: StreamOwner;
  #handler: EndHandler | undefined;
  /** Data that arrived before the relay resumed this end. */
  #early: Buffer[] = [];
  #earlyBytes = 0;
  #earlyDelivered = false;
  #sentFinish = false;
  #receivedFinish = false;
  #closed = false;

  constructor(socket: TLSSocket, outbox: Outbox, owner: StreamOwner) {
    this.#socket = socket;
    this.#outbox = outbox;
    this.#owner = owner;
  }

  attach(handler: EndHandler): void {
    this.#handler = handler;
    if (this.#closed) process.nextTick(() => handler.onClosed(new Error('tunnel closed by peer')));
  }

  write(chunk: Buffer): boolean {
    if (this.#closed) return true;
    if (chunk.length > MAX_DATA_BYTES) {
      this.write(chunk.subarray(0, MAX_DATA_BYTES));
      return this.write(chunk.subarray(MAX_DATA_BYTES));
    }
    encodeHeader(header, FRAME.data, chunk.length);
    return this.#outbox.write(chunk, header);
  }

  finish(): void {
    if (this.#closed || this.#sentFinish) return;
    this.#sentFinish = true;
    this.#outbox.write(FINISH);
    this.#closeIfFinished();
  }

  abort(refusal: Refusal): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#owner.reset(refusal);
    this.#handler?.onClosed(new StreamFailure(refusal));
  }

  pause(): void {
    if (!this.#closed) this.#socket.pause();
  }

  resume(): void {
    if (this.#closed) return;
    this.#deliverEarly();
    this.#socket.resume();
  }

  // The tunnel's connection calls the following methods.

  /** @throws FrameError */
  received(piece: Buffer): void {
    if (this.#receivedFinish) throw new FrameError('data after finish');
    if (this.#handler !== undefined && this.#earlyDelivered) {
      this.#handler.onData(piece);
      return;
    }
    this.#early.push(Buffer.from(piece));
    this.#earlyBytes += piece.length;
    if (this.#earlyBytes >= EARLY_BYTES) this.#socket.pause();
  }

  drained(): void {
    this.#handler?.onDrain();
  }

  /** @throws FrameError */
  peerFinished(): void {
    if (this.#receivedFinish) throw new FrameError('second finish');
    this.#receivedFinish = true;
    if (this.#handler === undefined || !this.#earlyDelivered) return;
    this.#handler.onFinish();
    this.#closeIfFinished();
  }

  peerReset(refusal: Refusal): void {
    this.#fail(new StreamFailure(refusal));
  }

  connectionClosed(error: Error): void {
    this.#fail(error);
  }

  /** Called by `resume`, because both ends of the relay are attached by then. */
  #deliverEarly(): void {
    const handler = this.#handler;
    if (handler === undefined || this.#earlyDelivered) return;
    this.#earlyDelivered = true;
    const early = this.#early;
    this.#early = [];
    for (const piece of early) handler.onData(piece);
    if (!this.#receivedFinish) return;
    handler.onFinish();
    this.#closeIfFinished();
  }

  #fail(error: Error): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#handler?.onClosed(error);
  }

  #closeIfFinished(): void {
    if (this.#closed || !this.#sentFinish || !this.#receivedFinish) return;
    this.#closed = true;
    this.#owner.finished();
    this.#handler?.onClosed();
  }
}
