/** The one-byte codes that tell why a stream was refused or reset. */
export const REFUSAL = {
  /** An intention denies the connection, on every instance alike. */
  denied: 1,
  /** The caller's certificate was not accepted. */
  unauthenticated: 2,
  /** This instance cannot serve the stream now, but another one may. */
  unavailable: 3,
  /** Roots or leaf have changed since the handshake. The caller should retry on a new connection. */
  stale: 4,
  protocol: 5,
  /** The application on the other side has reset its connection. */
  reset: 6,
} as const;
export type RefusalCode = (typeof REFUSAL)[keyof typeof REFUSAL];

export interface Refusal {
  readonly code: RefusalCode;
  readonly reason: string;
}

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
