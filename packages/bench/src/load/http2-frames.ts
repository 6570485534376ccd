// The part of HTTP/2 (RFC 9113) that the bench's client and application need. With node:http2 the two would cost more than the sidecars between them.
import type { Socket } from 'node:net';

export const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
export const FRAME = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, windowUpdate: 8 } as const;
export const END_STREAM = 1;
export const END_HEADERS = 4;
/** The encoding of `:status: 200`, which is entry 8 of the static table (RFC 7541, appendix A). */
export const STATUS_200 = 0x88;

const ACK = 1;
const HEAD_BYTES = 9;
const WINDOW_BYTES = 2 ** 24;
const OUTPUT_BYTES = 64 * 1024;
const FIRST_DYNAMIC_INDEX = 62;

export interface Frame {
  readonly type: number;
  readonly flags: number;
  readonly stream: number;
  readonly payload: Buffer;
}

/** Header fields, whose names and values are shorter than 127 bytes. */
export type Fields = Readonly<Record<string, string>>;

/**
 * Encodes the header blocks of a message as a real peer does (RFC 7541): the first message of a connection adds its fields to the dynamic
 * table, and all later ones refer to them.
 */
export function encodeBlocks(blocks: readonly Fields[]): { readonly first: Buffer[]; readonly later: Buffer[] } {
  const literal = (text: string): number[] => [text.length, ...Buffer.from(text)];
  const encode = (encodeField: (name: string, value: string) => number[]): Buffer[] =>
    blocks.map((fields) =>
      Buffer.from(
        Object.entries(fields).flatMap(([name, value]) =>
          name === ':status' && value === '200' ? [STATUS_200] : encodeField(name, value),
        ),
      ),
    );
  let index = FIRST_DYNAMIC_INDEX;
  const first = encode((name, value) => {
    index++;
    return [0x40, ...literal(name), ...literal(value)];
  });
  return { first, later: encode(() => [0x80 | --index]) };
}

/**
 * One end of a connection. It answers the frames that concern the connection, and sends what one chunk has caused in one write. It does not
 * count the peer's window, which the few small messages in flight cannot exhaust.
 */
export class FrameConnection {
  readonly #socket: Socket;
  readonly #onFrame: (frame: Frame) => void;
  #partial: Buffer | undefined;
  readonly #output = Buffer.allocUnsafe(OUTPUT_BYTES);
  #outputBytes = 0;
  #unacknowledgedBytes = 0;

  constructor(socket: Socket, onFrame: (frame: Frame) => void) {
    this.#socket = socket;
    this.#onFrame = onFrame;
    this.send(FRAME.settings, 0, 0, Buffer.alloc(0));
    this.#widenWindow(WINDOW_BYTES);
  }

  send(type: number, flags: number, stream: number, payload: Buffer): void {
    if (this.#outputBytes + HEAD_BYTES + payload.length > OUTPUT_BYTES) this.#flush();
    const at = this.#outputBytes;
    this.#output.writeUInt32BE(payload.length * 256 + type, at);
    this.#output[at + 4] = flags;
    this.#output.writeUInt32BE(stream, at + 5);
    this.#output.set(payload, at + HEAD_BYTES);
    this.#outputBytes += HEAD_BYTES + payload.length;
    if (at === 0) queueMicrotask(this.#flush);
  }

  /** The caller may reuse the chunk when this returns. */
  receive(chunk: Buffer): void {
    const bytes = this.#partial === undefined ? chunk : Buffer.concat([this.#partial, chunk]);
    let start = 0;
    while (start + HEAD_BYTES <= bytes.length) {
      const end = start + HEAD_BYTES + bytes.readUIntBE(start, 3);
      if (end > bytes.length) break;
      const payload = bytes.subarray(start + HEAD_BYTES, end);
      this.#handle({ type: bytes[start + 3] ?? 0, flags: bytes[start + 4] ?? 0, stream: bytes.readUInt32BE(start + 5), payload });
      start = end;
    }
    this.#partial = start === bytes.length ? undefined : Buffer.from(bytes.subarray(start));
  }

  #handle(frame: Frame): void {
    const { type, flags, payload } = frame;
    if (type === FRAME.settings || type === FRAME.ping) {
      if ((flags & ACK) === 0) this.send(type, ACK, 0, type === FRAME.ping ? Buffer.from(payload) : Buffer.alloc(0));
      return;
    }
    if (type === FRAME.data) this.#unacknowledgedBytes += payload.length;
    if (this.#unacknowledgedBytes > WINDOW_BYTES / 2) {
      this.#widenWindow(this.#unacknowledgedBytes);
      this.#unacknowledgedBytes = 0;
    }
    if (type !== FRAME.windowUpdate) this.#onFrame(frame);
  }

  #widenWindow(bytes: number): void {
    const payload = Buffer.alloc(4);
    payload.writeUInt32BE(bytes);
    this.send(FRAME.windowUpdate, 0, 0, payload);
  }

  readonly #flush = (): void => {
    if (this.#outputBytes === 0) return;
    this.#socket.write(Buffer.from(this.#output.subarray(0, this.#outputBytes)));
    this.#outputBytes = 0;
  };
}
