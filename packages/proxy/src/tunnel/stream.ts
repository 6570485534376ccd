import { type ByteEnd, type EndHandler, type Refusal, StreamFailure } from '@lictor/traffic/internal';
import { encodeFrame, FRAME, FrameError } from './frame.ts';
import type { TunnelWire } from './wire.ts';

export interface StreamOwner {
  /** The stream has finished in both directions. */
  finished(): void;
  /** This side aborts the stream. */
  reset(refusal: Refusal): void;
}

const FINISH = encodeFrame(FRAME.finish);
/** Bytes that are buffered until a handler reads the stream. The connection is paused beyond that. */
const EARLY_BYTES = 64 * 1024;

/** The stream that a tunnel carries at present, as one end of a relay. */
export class TunnelStream implements ByteEnd {
  readonly #wire: TunnelWire;
  readonly #owner: StreamOwner;
  #handler: EndHandler | undefined;
  /** Data that arrived before the relay resumed this end. */
  #early: Buffer[] = [];
  #earlyBytes = 0;
  #earlyDelivered = false;
  #sentFinish = false;
  #receivedFinish = false;
  #closed = false;

  constructor(wire: TunnelWire, owner: StreamOwner) {
    this.#wire = wire;
    this.#owner = owner;
  }

  attach(handler: EndHandler): void {
    this.#handler = handler;
    if (this.#closed) process.nextTick(() => handler.onClosed(new Error('tunnel closed by peer')));
  }

  write(chunk: Buffer): boolean {
    return this.#closed || this.#wire.writeData(chunk);
  }

  finish(): void {
    if (this.#closed || this.#sentFinish) return;
    this.#sentFinish = true;
    this.#wire.writeFrame(FINISH);
    this.#closeIfFinished();
  }

  abort(refusal: Refusal): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#owner.reset(refusal);
    this.#handler?.onClosed(new StreamFailure(refusal));
  }

  pause(): void {
    if (!this.#closed) this.#wire.pause();
  }

  resume(): void {
    if (this.#closed) return;
    this.#deliverEarly();
    this.#wire.resume();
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
    if (this.#earlyBytes >= EARLY_BYTES) this.#wire.pause();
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

  /** The peer has reset the stream, or the connection has closed. */
  fail(error: Error): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#handler?.onClosed(error);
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

  #closeIfFinished(): void {
    if (this.#closed || !this.#sentFinish || !this.#receivedFinish) return;
    this.#closed = true;
    this.#owner.finished();
    this.#handler?.onClosed();
  }
}
