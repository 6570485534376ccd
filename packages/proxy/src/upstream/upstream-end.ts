import { type ByteEnd, type EndHandler, type Refusal, StreamFailure } from '@lictor/traffic/internal';

/** Bytes buffered until an instance accepts the stream. An application that sends more has to wait. */
const MAX_BUFFERED_BYTES = 32 * 1024;

/**
 * The far end of an application's connection. It exists before an instance has accepted the stream and goes through three states:
 *
 * 1. waiting (no target): bytes are buffered.
 * 2. trying (a target that has not accepted): bytes are buffered and sent, so that the request arrives together with the stream's
 *    beginning. A target that refuses has delivered no byte, and the next target gets the buffered bytes again.
 * 3. accepted: bytes pass through without being buffered.
 */
export class UpstreamEnd implements ByteEnd {
  #handler: EndHandler | undefined;
  #target: ByteEnd | undefined;
  #buffered: Buffer[] = [];
  #bufferedBytes = 0;
  #isAccepted = false;
  #isFinished = false;
  #isPaused = false;
  #isClosed = false;

  /** The application has disconnected or the stream has ended, so no further target is needed. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  attach(handler: EndHandler): void {
    this.#handler = handler;
  }

  write(chunk: Buffer): boolean {
    if (this.#isAccepted) return this.#target?.write(chunk) ?? true;
    if (this.#isClosed) return true;
    const copy = Buffer.from(chunk);
    this.#buffered.push(copy);
    this.#bufferedBytes += copy.length;
    this.#target?.write(copy);
    return this.#bufferedBytes < MAX_BUFFERED_BYTES;
  }

  finish(): void {
    this.#isFinished = true;
    this.#target?.finish();
  }

  abort(refusal: Refusal): void {
    if (this.#isClosed) return;
    const target = this.#target;
    this.#close(new StreamFailure(refusal));
    target?.abort(refusal);
  }

  pause(): void {
    this.#isPaused = true;
    this.#target?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#target?.resume();
  }

  /**
   * Sends the buffered bytes to a new target, which replaces the previous one. Call this in the event-loop turn that created the target.
   */
  tryTarget(target: ByteEnd): void {
    this.#target = target;
    const handler = this.#handler;
    if (handler === undefined) throw new Error('not attached');
    const isPresent = (): boolean => this.#target === target && !this.#isClosed;
    target.attach({
      onData: (chunk) => handler.onData(chunk),
      onFinish: () => handler.onFinish(),
      onDrain: () => {
        if (isPresent() && this.#isAccepted) handler.onDrain();
      },
      // A target that closes before it has accepted is handled by the connector, which tries another.
      onClosed: (error) => {
        if (isPresent() && this.#isAccepted) this.#close(error);
      },
    });
    for (const chunk of this.#buffered) target.write(chunk);
    if (this.#isFinished) target.finish();
    if (!this.#isPaused) target.resume();
  }

  /** The present target has accepted the stream. */
  accept(): void {
    if (this.#isClosed || this.#isAccepted) return;
    this.#isAccepted = true;
    const wasFull = this.#bufferedBytes >= MAX_BUFFERED_BYTES;
    this.#buffered = [];
    if (wasFull) this.#handler?.onDrain();
  }

  /** No instance has accepted the stream. */
  fail(refusal: Refusal): void {
    this.#close(new StreamFailure(refusal));
  }

  #close(error?: Error): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#buffered = [];
    this.#target = undefined;
    this.#handler?.onClosed(error);
  }
}
