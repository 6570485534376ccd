import { REFUSAL, type Refusal } from '@lictor/traffic/internal';

/**
 * Frames of a pooled tunnel (ALPN `lictor-tunnel/2`): an idle mTLS connection between two sidecars carries one application
 * stream after another. Flow control is TCP's, since there is one stream at a time.
 *
 * ```
 *   type (1 byte)  payload length (3 bytes, big endian)  payload
 * ```
 */
export const TUNNEL_PROTOCOL = 'lictor-tunnel/2';
/**
 * The first version has the same frames. Its callers send data before `accept`, and send it again to another instance when the `accept` is
 * lost. A caller therefore still uses it with older callees, but a callee never agrees to it.
 */
export const FIRST_TUNNEL_PROTOCOL = 'lictor-tunnel/1';
export const TUNNEL_OFFER: readonly string[] = [TUNNEL_PROTOCOL, FIRST_TUNNEL_PROTOCOL];
/** The ALPN name of a lane, which has frames of the same form. */
export const LANE_PROTOCOL = 'lictor-lane/1';

export const FRAME_HEADER_BYTES = 4;
/** Limits a data frame's payload. */
export const MAX_DATA_BYTES = 256 * 1024;
/** Limits the payload of every other frame, such as a service name, a reason or a piece in a lane. */
export const MAX_CONTROL_BYTES = 4096;

export const FRAME = {
  /** Caller to callee: requests a stream. The payload is the name of the destination service. */
  open: 1,
  /**
   * Callee to caller: the caller is authorised, and the local application has accepted the connection. The first one
   * of a tunnel may carry a `LaneOffer`, which older callers ignore.
   */
  accept: 2,
  /** Both directions: refuses a stream. The payload is a code byte and the reason in UTF-8. No byte of the stream has been delivered. */
  refuse: 3,
  data: 4,
  /** Half-closes the stream: no more data follows in this direction. The stream ends when both directions have finished. */
  finish: 5,
  /** Aborts the stream. The payload is a code byte and the reason. The connection is not used again. */
  reset: 6,
  /** Asks for no further streams after the present one. */
  retire: 7,
  /** The next data comes through the lane, until its `leave`. Only a tunnel that has joined a lane gets this frame. It has no payload. */
  detour: 8,

  // The frames of a lane. Each payload begins with the number of a stream.

  /** Callee to caller: the id of the listener. */
  hello: 9,
  /** Caller to callee: a tunnel's ticket, for a new stream. */
  join: 10,
  joined: 11,
  /** Data of the stream's tunnel. */
  piece: 12,
  /** The next frames come through the tunnel's own connection. */
  leave: 13,
  /** The number of further bytes that the peer may send as pieces (4 bytes, big endian). */
  credit: 14,
} as const;
export type FrameType = (typeof FRAME)[keyof typeof FRAME];

const FIRST_TYPE = FRAME.open;
const LAST_TYPE = FRAME.credit;
const encoder = new TextEncoder();

export function encodeHeader(target: Uint8Array, type: FrameType, payloadBytes: number, offset = 0): void {
  target[offset] = type;
  target[offset + 1] = payloadBytes >>> 16;
  target[offset + 2] = (payloadBytes >>> 8) & 0xff;
  target[offset + 3] = payloadBytes & 0xff;
}

export function encodeFrame(type: FrameType, payload: Uint8Array | string = ''): Buffer {
  const bytes = typeof payload === 'string' ? encoder.encode(payload) : payload;
  const frame = Buffer.allocUnsafe(FRAME_HEADER_BYTES + bytes.length);
  encodeHeader(frame, type, bytes.length);
  frame.set(bytes, FRAME_HEADER_BYTES);
  return frame;
}

export function encodeRefusal(type: typeof FRAME.refuse | typeof FRAME.reset, refusal: Refusal): Buffer {
  const reason = encoder.encode(refusal.reason).subarray(0, MAX_CONTROL_BYTES - 1);
  const payload = new Uint8Array(1 + reason.length);
  payload[0] = refusal.code;
  payload.set(reason, 1);
  return encodeFrame(type, payload);
}

/** Decodes any payload: an unknown code becomes `protocol`, and control characters are removed so that they cannot reach a log line. */
export function decodeRefusal(payload: Uint8Array): Refusal {
  const code = Object.values(REFUSAL).find((known) => known === payload[0]) ?? REFUSAL.protocol;
  const reason = new TextDecoder().decode(payload.subarray(1)).replace(/\p{Cc}/gu, ' ');
  return { code, reason };
}

/** What a tunnel needs to join a lane, in hexadecimal digits. */
export interface LaneOffer {
  /** Tunnels with the same id end in the same thread of the same proxy. */
  readonly listenerId: string;
  /** The secret by which a lane proves that it may carry the tunnel's bytes. */
  readonly ticket: string;
}

export const LISTENER_ID_BYTES = 8;
export const TICKET_BYTES = 16;

export function encodeAccept(offer: LaneOffer | undefined): Buffer {
  return encodeFrame(FRAME.accept, offer && Buffer.from(offer.listenerId + offer.ticket, 'hex'));
}

/** Further bytes are ignored, so that a later version can add some. */
export function decodeLaneOffer(payload: Buffer): LaneOffer | undefined {
  const end = LISTENER_ID_BYTES + TICKET_BYTES;
  if (payload.length < end) return undefined;
  return { listenerId: payload.toString('hex', 0, LISTENER_ID_BYTES), ticket: payload.toString('hex', LISTENER_ID_BYTES, end) };
}

export class FrameError extends Error {
  override readonly name = 'FrameError';
}

export function asFrameError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new FrameError(String(thrown));
}

export interface FrameHandler {
  /** Receives a piece of a data frame as it arrived; data frames are not reassembled. The piece is valid only until the handler returns. */
  onData(piece: Buffer): void;
  /** Receives a whole frame of any other type. */
  onControl(type: FrameType, payload: Buffer): void;
}

/**
 * Decodes frames incrementally.
 *
 * 1. It buffers at most one header or one control payload (4 KiB), whatever the peer sends.
 * 2. After its first error, every further call throws.
 */
export class FrameDecoder {
  readonly #handler: FrameHandler;
  readonly #header = Buffer.alloc(FRAME_HEADER_BYTES);
  #headerBytes = 0;
  #type: FrameType = FRAME.data;
  #remaining = 0;
  #control: Buffer[] = [];
  #broken = false;

  constructor(handler: FrameHandler) {
    this.#handler = handler;
  }

  /**
   * Stops after a `detour` frame and returns the rest of the chunk, which must be pushed again when the lane has had its turn.
   * @throws FrameError on an unknown type or an oversized payload; the connection must be closed
   */
  push(chunk: Buffer): Buffer | undefined {
    if (this.#broken) throw new FrameError('frame after a protocol error');
    let position = 0;
    while (position < chunk.length) {
      if (this.#headerBytes < FRAME_HEADER_BYTES) {
        position = this.#readHeader(chunk, position);
        if (this.#headerBytes === 0 && this.#type === FRAME.detour) return chunk.subarray(position);
        continue;
      }
      const end = Math.min(position + this.#remaining, chunk.length);
      const piece = position === 0 && end === chunk.length ? chunk : chunk.subarray(position, end);
      this.#remaining -= end - position;
      position = end;
      this.#readPayload(piece);
    }
    return undefined;
  }

  #readHeader(chunk: Buffer, from: number): number {
    let position = from;
    while (this.#headerBytes < FRAME_HEADER_BYTES && position < chunk.length) {
      this.#header[this.#headerBytes++] = chunk[position++] ?? 0;
    }
    if (this.#headerBytes < FRAME_HEADER_BYTES) return position;
    this.#type = this.#checkedType(this.#header[0] ?? 0);
    this.#remaining = this.#header.readUIntBE(1, 3);
    const limit = this.#type === FRAME.data ? MAX_DATA_BYTES : this.#type === FRAME.detour ? 0 : MAX_CONTROL_BYTES;
    if (this.#remaining > limit) this.#fail(`frame of ${this.#remaining} bytes exceeds ${limit}`);
    if (this.#remaining === 0) this.#endFrame();
    return position;
  }

  #readPayload(piece: Buffer): void {
    if (this.#type === FRAME.data) {
      if (this.#remaining === 0) this.#headerBytes = 0;
      this.#handler.onData(piece);
      return;
    }
    // The chunk is reused when `push` returns, so the piece is copied.
    this.#control.push(Buffer.from(piece));
    if (this.#remaining === 0) this.#endFrame();
  }

  #endFrame(): void {
    this.#headerBytes = 0;
    if (this.#type === FRAME.data || this.#type === FRAME.detour) return;
    const payload = this.#control.length === 1 ? (this.#control[0] ?? Buffer.alloc(0)) : Buffer.concat(this.#control);
    this.#control = [];
    this.#handler.onControl(this.#type, payload);
  }

  #checkedType(byte: number): FrameType {
    if (byte < FIRST_TYPE || byte > LAST_TYPE) this.#fail(`unknown frame type ${byte}`);
    return byte as FrameType;
  }

  #fail(message: string): never {
    this.#broken = true;
    throw new FrameError(message);
  }
}
