import type { HeaderList } from '../../http/headers.ts';
import {
  ACK_FLAG,
  CONTINUATION,
  DATA,
  END_HEADERS_FLAG,
  END_STREAM_FLAG,
  FRAME_HEAD_BYTES,
  GOAWAY,
  HEADERS,
  MAX_PAYLOAD_BYTES,
  PING,
  RST_STREAM,
  SETTINGS,
  WINDOW_UPDATE,
} from './frame.ts';
import { HpackEncoder } from './hpack-encoder.ts';
import { encodeSettings, type Setting } from './settings.ts';

/** The buffer in which frames are gathered grows with the traffic of its connection, up to the size of one frame. */
const MIN_BUFFER_BYTES = 1024;
const MAX_BUFFER_BYTES = FRAME_HEAD_BYTES + MAX_PAYLOAD_BYTES;
/** A larger chunk of a body goes to the output directly, which saves a copy. */
const MAX_GATHERED_CHUNK_BYTES = 4096;
const FLAGS_OFFSET = 4;
const EMPTY = Buffer.alloc(0);

/** Where the bytes of a connection go. */
export interface Output {
  /** Whether bodies should wait, because the peer has not read what was written. */
  readonly isFull: boolean;
  /** Takes `head` and then `chunk`, which are valid only during the call. */
  write(chunk: Buffer, head?: Buffer): void;
  /** Asks for a call of `flush` when this turn of the event loop has handled its input. */
  flushLater(): void;
}

/** Encodes frames, and gathers them so that the messages of all streams take one write and one TLS record. */
export class FrameWriter {
  readonly hpack = new HpackEncoder();
  readonly #output: Output;
  #buffer = EMPTY;
  #length = 0;
  /** The stream of the last gathered frame if that is DATA, and otherwise 0. */
  #lastDataStreamId = 0;
  #lastFrameAt = 0;

  constructor(output: Output) {
    this.#output = output;
  }

  headers(streamId: number, fields: HeaderList, endsStream: boolean): void {
    const block = this.hpack.encode(fields);
    let from = 0;
    do {
      const fragment = block.slice(from, from + MAX_PAYLOAD_BYTES);
      const isFirst = from === 0;
      from += fragment.length;
      const flags = (isFirst && endsStream ? END_STREAM_FLAG : 0) | (from === block.length ? END_HEADERS_FLAG : 0);
      const at = this.#begin(isFirst ? HEADERS : CONTINUATION, flags, streamId, fragment.length);
      this.#buffer.write(fragment, at, 'latin1');
    } while (from < block.length);
  }

  /** The chunk must fit into one frame. */
  data(streamId: number, chunk: Buffer): void {
    if (chunk.length <= MAX_GATHERED_CHUNK_BYTES) {
      this.#frame(DATA, 0, streamId, chunk);
      this.#lastDataStreamId = streamId;
    } else {
      this.#begin(DATA, 0, streamId, chunk.length, 0);
      this.#output.write(chunk, this.#take());
    }
  }

  /** Ends a body with its last DATA frame if that has not left yet, and otherwise with an empty one. */
  endStream(streamId: number): void {
    if (this.#lastDataStreamId === streamId) this.#buffer[this.#lastFrameAt + FLAGS_OFFSET] = END_STREAM_FLAG;
    else this.#begin(DATA, END_STREAM_FLAG, streamId, 0);
  }

  reset(streamId: number, code: number): void {
    const at = this.#begin(RST_STREAM, 0, streamId, 4);
    this.#buffer.writeUInt32BE(code, at);
  }

  windowUpdate(streamId: number, bytes: number): void {
    const at = this.#begin(WINDOW_UPDATE, 0, streamId, 4);
    this.#buffer.writeUInt32BE(bytes, at);
  }

  settings(settings: readonly Setting[]): void {
    this.#frame(SETTINGS, 0, 0, encodeSettings(settings));
  }

  settingsAck(): void {
    this.#begin(SETTINGS, ACK_FLAG, 0, 0);
  }

  ping(payload: Buffer, isAck: boolean): void {
    this.#frame(PING, isAck ? ACK_FLAG : 0, 0, payload);
  }

  goaway(lastStreamId: number, code: number, reason = ''): void {
    const at = this.#begin(GOAWAY, 0, 0, 8 + reason.length);
    this.#buffer.writeUInt32BE(lastStreamId, at);
    this.#buffer.writeUInt32BE(code, at + 4);
    this.#buffer.write(reason, at + 8, 'latin1');
  }

  /** Gathers bytes that are no frame, such as a client's preface. */
  raw(bytes: Buffer): void {
    const at = this.#reserve(bytes.length);
    this.#buffer.set(bytes, at);
  }

  flush(): void {
    if (this.#length > 0) this.#output.write(this.#take());
  }

  #frame(type: number, flags: number, streamId: number, payload: Buffer): void {
    const at = this.#begin(type, flags, streamId, payload.length);
    this.#buffer.set(payload, at);
  }

  /** Gathers the head of a frame, and returns where its payload goes. It may replace `#buffer`. */
  #begin(type: number, flags: number, streamId: number, length: number, gatheredBytes = length): number {
    const at = this.#reserve(FRAME_HEAD_BYTES + gatheredBytes);
    const buffer = this.#buffer;
    buffer.writeUInt32BE((length << 8) | type, at);
    buffer[at + FLAGS_OFFSET] = flags;
    buffer.writeUInt32BE(streamId, at + 5);
    this.#lastFrameAt = at;
    this.#lastDataStreamId = 0;
    return at + FRAME_HEAD_BYTES;
  }

  #reserve(bytes: number): number {
    if (this.#length + bytes > MAX_BUFFER_BYTES) this.flush();
    const at = this.#length;
    if (at === 0) this.#output.flushLater();
    this.#length += bytes;
    if (this.#length > this.#buffer.length) {
      const larger = Buffer.allocUnsafeSlow(Math.min(Math.max(2 * this.#length, MIN_BUFFER_BYTES), MAX_BUFFER_BYTES));
      this.#buffer.copy(larger, 0, 0, at);
      this.#buffer = larger;
    }
    return at;
  }

  #take(): Buffer {
    const gathered = this.#buffer.subarray(0, this.#length);
    this.#length = 0;
    this.#lastDataStreamId = 0;
    return gathered;
  }
}
