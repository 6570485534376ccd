import type { Refusal } from './refusal.ts';

/** One end of a relay: an application's socket, a TLS connection, or a stream in a tunnel. */
export interface ByteEnd {
  /** Sets the handler for this end's bytes and events. Call it once, in the event-loop turn that created the end. */
  attach(handler: EndHandler): void;
  /** Copies the bytes. Returns false when the writer should wait for `onDrain`. */
  write(chunk: Buffer): boolean;
  /** Half-closes the stream: nothing more will be written. */
  finish(): void;
  /** Closes both directions at once. The peer sees a reset and, in a tunnel, the code and reason. Idempotent. */
  abort(refusal: Refusal): void;
  pause(): void;
  resume(): void;
}

export interface EndHandler {
  /** The chunk is valid only until the handler returns. */
  onData(chunk: Buffer): void;
  /** The other side has half-closed. */
  onFinish(): void;
  onDrain(): void;
  /** The last event, exactly once. It has no error when both directions had finished. */
  onClosed(error?: Error): void;
}

/** The error of a stream that the peer or this proxy has aborted with a reason. */
export class StreamFailure extends Error {
  override readonly name = 'StreamFailure';
  readonly refusal: Refusal;

  constructor(refusal: Refusal) {
    super(refusal.reason);
    this.refusal = refusal;
  }
}
