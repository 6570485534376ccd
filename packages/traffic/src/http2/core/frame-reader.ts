import { ConnectionError, FRAME_HEAD_BYTES, FRAME_SIZE_ERROR, MAX_PAYLOAD_BYTES, PREFACE, PROTOCOL_ERROR } from './frame.ts';

export interface FrameSink {
  /** Whether the reader should stop before the next frame. */
  readonly isBusy: boolean;
  /** Takes one frame, which begins at `start` with its head. The bytes are valid only during the call. */
  onFrame(bytes: Buffer, start: number, end: number): void;
}

/** Divides the bytes of a connection into frames (RFC 9113, section 4.1). Only a frame that spans two chunks is copied. */
export class FrameReader {
  readonly #sink: FrameSink;
  #prefaceAt: number;
  #partial: Buffer | undefined;
  #partialBytes = 0;

  constructor(sink: FrameSink, expectsPreface: boolean) {
    this.#sink = sink;
    this.#prefaceAt = expectsPreface ? 0 : PREFACE.length;
  }

  /** Returns how many bytes it has taken, which is all of them unless the sink is busy. @throws ConnectionError */
  read(chunk: Buffer): number {
    let at = 0;
    while (this.#prefaceAt < PREFACE.length && at < chunk.length) {
      if (chunk[at++] !== PREFACE[this.#prefaceAt++]) throw new ConnectionError(PROTOCOL_ERROR, 'the client does not speak HTTP/2');
    }
    while (at < chunk.length && !this.#sink.isBusy) {
      const end = this.#partialBytes === 0 && at + FRAME_HEAD_BYTES <= chunk.length ? at + frameBytes(chunk, at) : chunk.length + 1;
      if (end <= chunk.length) {
        this.#sink.onFrame(chunk, at, end);
        at = end;
      } else {
        at += this.#readPartial(chunk, at);
      }
    }
    return at;
  }

  /** Copies the head of a frame or, when that is known, its payload. Returns how many bytes it has taken. */
  #readPartial(chunk: Buffer, at: number): number {
    const partial = (this.#partial ??= Buffer.allocUnsafeSlow(FRAME_HEAD_BYTES + MAX_PAYLOAD_BYTES));
    const wanted = this.#partialBytes < FRAME_HEAD_BYTES ? FRAME_HEAD_BYTES : frameBytes(partial, 0);
    const taken = chunk.copy(partial, this.#partialBytes, at, at + wanted - this.#partialBytes);
    this.#partialBytes += taken;
    if (this.#partialBytes === wanted && wanted === frameBytes(partial, 0)) {
      this.#partialBytes = 0;
      this.#sink.onFrame(partial, 0, wanted);
    }
    return taken;
  }
}

function frameBytes(bytes: Buffer, start: number): number {
  const length = (bytes[start]! << 16) | (bytes[start + 1]! << 8) | bytes[start + 2]!;
  if (length > MAX_PAYLOAD_BYTES) throw new ConnectionError(FRAME_SIZE_ERROR, 'a frame is too large');
  return FRAME_HEAD_BYTES + length;
}
