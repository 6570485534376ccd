import { MAX_BLOCK_BYTES } from './field-size.ts';
import {
  ACK_FLAG,
  CONTINUATION,
  ConnectionError,
  DATA,
  END_HEADERS_FLAG,
  END_STREAM_FLAG,
  ENHANCE_YOUR_CALM,
  FRAME_HEAD_BYTES,
  FRAME_SIZE_ERROR,
  GOAWAY,
  HEADERS,
  MAX_PAYLOAD_BYTES,
  MAX_STREAM_ID,
  PADDED_FLAG,
  PING,
  PRIORITY,
  PRIORITY_FLAG,
  PROTOCOL_ERROR,
  PUSH_PROMISE,
  RST_STREAM,
  SETTINGS,
  WINDOW_UPDATE,
} from './frame.ts';
import { parseSettings, type Setting } from './settings.ts';

/** The limits for a header block that spans several frames (CVE-2024-27919, CVE-2024-30255). */
const MAX_FRAGMENTS = 32;
const MAX_CODED_BLOCK_BYTES = MAX_BLOCK_BYTES + MAX_PAYLOAD_BYTES;
const PRIORITY_BYTES = 5;

/** Receives well-formed frames. Buffers are valid only during the call. */
export interface FrameHandler {
  /** `flowBytes` is what the frame counts in flow control, which includes its padding. */
  onData(streamId: number, chunk: Buffer, flowBytes: number, endsStream: boolean): void;
  onHeaders(streamId: number, block: Buffer, start: number, end: number, endsStream: boolean): void;
  onReset(streamId: number, code: number): void;
  onSettings(settings: readonly Setting[]): void;
  onSettingsAck(): void;
  onPing(payload: Buffer, isAck: boolean): void;
  onGoaway(lastStreamId: number, code: number): void;
  onWindowUpdate(streamId: number, bytes: number): void;
  /** Called for PRIORITY and for frames of an unknown type. */
  onIgnored(): void;
}

interface OpenBlock {
  readonly streamId: number;
  readonly endsStream: boolean;
  readonly fragments: Buffer[];
  bytes: number;
}

/** Checks the form of each frame (RFC 9113, section 6), and joins the fragments of a header block. It knows nothing of streams. */
export class FrameParser {
  readonly #handler: FrameHandler;
  #block: OpenBlock | undefined;
  #isFirst = true;

  constructor(handler: FrameHandler) {
    this.#handler = handler;
  }

  /** @throws ConnectionError */
  parse(bytes: Buffer, start: number, end: number): void {
    const type = bytes[start + 3]!;
    const flags = bytes[start + 4]!;
    const streamId = read31Bits(bytes, start + 5);
    const at = start + FRAME_HEAD_BYTES;
    if (this.#isFirst) must(type === SETTINGS && (flags & ACK_FLAG) === 0, 'the first frame is not SETTINGS');
    this.#isFirst = false;
    if (this.#block !== undefined) {
      must(type === CONTINUATION && streamId === this.#block.streamId, 'a header block is interrupted');
      this.#addFragment(this.#block, flags, bytes.subarray(at, end));
    } else if (type === DATA || type === HEADERS) {
      this.#parseMessageFrame(type, flags, streamId, bytes, at, end);
    } else {
      this.#parseControlFrame(type, flags, streamId, bytes.subarray(at, end));
    }
  }

  #parseMessageFrame(type: number, flags: number, streamId: number, bytes: Buffer, at: number, frameEnd: number): void {
    must(streamId !== 0, 'a frame lacks its stream');
    const isPadded = (flags & PADDED_FLAG) !== 0;
    const hasPriority = type === HEADERS && (flags & PRIORITY_FLAG) !== 0;
    const start = at + (isPadded ? 1 : 0) + (hasPriority ? PRIORITY_BYTES : 0);
    mustFit(start <= frameEnd);
    const end = isPadded ? frameEnd - bytes[at]! : frameEnd;
    must(start <= end, 'the padding is longer than its frame');
    if (hasPriority) must(read31Bits(bytes, start - PRIORITY_BYTES) !== streamId, 'a stream depends on itself');
    const endsStream = (flags & END_STREAM_FLAG) !== 0;
    if (type === DATA) this.#handler.onData(streamId, bytes.subarray(start, end), frameEnd - at, endsStream);
    else if ((flags & END_HEADERS_FLAG) !== 0) this.#handler.onHeaders(streamId, bytes, start, end, endsStream);
    else this.#addFragment({ streamId, endsStream, fragments: [], bytes: 0 }, flags, bytes.subarray(start, end));
  }

  #addFragment(block: OpenBlock, flags: number, fragment: Buffer): void {
    block.bytes += fragment.length;
    if (block.fragments.push(Buffer.from(fragment)) > MAX_FRAGMENTS || block.bytes > MAX_CODED_BLOCK_BYTES) {
      throw new ConnectionError(ENHANCE_YOUR_CALM, 'a header block is too long');
    }
    const isComplete = (flags & END_HEADERS_FLAG) !== 0;
    this.#block = isComplete ? undefined : block;
    if (isComplete) this.#handler.onHeaders(block.streamId, Buffer.concat(block.fragments), 0, block.bytes, block.endsStream);
  }

  #parseControlFrame(type: number, flags: number, streamId: number, payload: Buffer): void {
    const isAck = (flags & ACK_FLAG) !== 0;
    if (type === SETTINGS || type === PING || type === GOAWAY) must(streamId === 0, 'a frame of the connection names a stream');
    if (type === PRIORITY || type === RST_STREAM) must(streamId !== 0, 'a frame lacks its stream');
    must(type !== PUSH_PROMISE, 'pushing is switched off');
    must(type !== CONTINUATION, 'there is no header block to continue');
    switch (type) {
      case WINDOW_UPDATE:
        mustFit(payload.length === 4);
        return this.#handler.onWindowUpdate(streamId, read31Bits(payload, 0));
      case RST_STREAM:
        mustFit(payload.length === 4);
        return this.#handler.onReset(streamId, payload.readUInt32BE(0));
      case PING:
        mustFit(payload.length === 8);
        return this.#handler.onPing(payload, isAck);
      case SETTINGS:
        mustFit(!isAck || payload.length === 0);
        return isAck ? this.#handler.onSettingsAck() : this.#handler.onSettings(parseSettings(payload));
      case GOAWAY:
        mustFit(payload.length >= 8);
        return this.#handler.onGoaway(read31Bits(payload, 0), payload.readUInt32BE(4));
      case PRIORITY:
        mustFit(payload.length === PRIORITY_BYTES);
        must(read31Bits(payload, 0) !== streamId, 'a stream depends on itself');
        return this.#handler.onIgnored();
      default:
        return this.#handler.onIgnored();
    }
  }
}

/** Reads a stream id or a window's increment, whose first bit is reserved. */
function read31Bits(bytes: Buffer, at: number): number {
  return bytes.readInt32BE(at) & MAX_STREAM_ID;
}

function must(isValid: boolean, violation: string): void {
  if (!isValid) throw new ConnectionError(PROTOCOL_ERROR, violation);
}

function mustFit(hasValidLength: boolean): void {
  if (!hasValidLength) throw new ConnectionError(FRAME_SIZE_ERROR, 'a frame has the wrong length');
}
