import { type ByteEnd, type EndHandler, type Refusal, StreamFailure } from '@lictor/traffic/internal';
import { encodeFrame, FRAME, FrameError } from './frame.ts';
import type { TunnelWire } from './wire.ts';

export interface StreamOwner {
  /** The stream has finished in both directions. */
  finished(): void;
  /** This side aborts the stream. @param isComplete Whether it has sent all of its bytes and its `finish` before */
  reset(refusal: Refusal, isComplete: boolean): void;
}

const FINISH = encodeFrame(FRAME.finish);

/** The stream that a tunnel carries at present, as one end of a relay. It buffers nothing, so it must be attached as soon as it exists. */
export class TunnelStream implements ByteEnd {
  readonly #wire: TunnelWire;
  readonly #owner: StreamOwner;
  #handler: EndHandler | undefined;
  #sentFinish = false;
  #receivedFinish = false;
  #closed = false;

  constructor(wire: TunnelWire, owner: StreamOwner) {
    this.#wire = wire;
    this.#owner = owner;
  }

  attach(handler: EndHandler): void {
    this.#handler = handler;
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
    this.#owner.reset(refusal, this.#sentFinish);
    this.#handler?.onClosed(new StreamFailure(refusal));
  }

  pause(): void {
    if (!this.#closed) this.#wire.pause();
  }

  resume(): void {
    if (!this.#closed) this.#wire.resume();
  }

  // The tunnel's connection calls the following methods.

  /** @throws FrameError */
  received(piece: Buffer): void {
    if (this.#receivedFinish) throw new FrameError('data after finish');
    this.#handler?.onData(piece);
  }

  drained(): void {
    this.#handler?.onDrain();
  }

  /** @throws FrameError */
  peerFinished(): void {
    if (this.#receivedFinish) throw new FrameError('second finish');
    this.#receivedFinish = true;
    this.#handler?.onFinish();
    this.#closeIfFinished();
  }

  /** The peer has reset the stream, or the connection has closed. */
  fail(error: Error): void {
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
