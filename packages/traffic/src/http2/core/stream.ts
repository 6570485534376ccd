import type { HeaderList } from '../../http/headers.ts';
import { ByteQueue } from './byte-queue.ts';
import { encodeFields } from './encode-fields.ts';
import type { FloodGuard } from './flood-guard.ts';
import { FLOW_CONTROL_ERROR, INTERNAL_ERROR, MAX_PAYLOAD_BYTES, MAX_WINDOW_BYTES, PROTOCOL_ERROR, STREAM_CLOSED } from './frame.ts';
import type { FrameWriter } from './frame-writer.ts';
import type { MessageHead } from './message-head.ts';
import { type ReceiveWindows, UPDATE_BYTES } from './receive-windows.ts';
import type { Sender, SendWindows } from './send-windows.ts';

/** Why a stream has closed: both messages are complete, its connection is gone, or a side has reset it with this error code. */
export type StreamEnd = 'complete' | 'lost' | number;

export interface StreamHandler {
  /** Takes each head until it calls `expectBody` for the final one. A head that ends the stream is not followed by `onEnd`. */
  onHead(head: MessageHead, endsStream: boolean): void;
  /** The chunk is valid only during the call. A result of false holds further chunks back until `resume`. */
  onData(chunk: Buffer): boolean;
  onEnd(trailers: HeaderList | undefined): void;
  /** Called when all that had to wait is sent. */
  onDrain(): void;
  /** The last call. */
  onClose(end: StreamEnd): void;
}

/** What a stream needs of its session. */
export interface StreamLink {
  readonly writer: FrameWriter;
  readonly sendWindows: SendWindows;
  readonly receiveWindows: ReceiveWindows;
  readonly guard: FloodGuard;
  /** Called when a stream is reset for the peer's fault. */
  onViolation(): void;
  sendReset(streamId: number, code: number): void;
  onStreamClosed(stream: Stream, end: StreamEnd): void;
}

/**
 * The two messages of one stream, with their states (RFC 9113, section 5.1) and flow control.
 *
 * 1. A direction is `ending` while its end waits behind queued bytes. The stream closes when both have `ended`, or by a reset.
 * 2. Bytes are copied only when they have to wait: for the reader, for a window, or for the socket.
 * 3. A body that differs from its `content-length` resets the stream before the handler sees a byte too many, or an end.
 */
export class Stream implements Sender {
  readonly id: number;
  readonly #link: StreamLink;
  /** Undefined when the stream is closed. */
  #handler: StreamHandler | undefined;

  #sending: 'open' | 'ending' | 'ended' = 'open';
  #unsent: ByteQueue | undefined;
  #unsentTrailers: HeaderList | undefined;
  /** The peer's window updates, less the bytes that were sent. */
  #sendCredit = 0;

  #receiving: 'head' | 'open' | 'ending' | 'ended' = 'head';
  #unread: ByteQueue | undefined;
  #unreadTrailers: HeaderList | undefined;
  /** What remains of the `content-length`. */
  #expectedBytes: number | undefined;
  /** The bytes that were passed on since the stream's window was last replenished. */
  #owedBytes = 0;
  #isPaused = false;

  constructor(id: number, link: StreamLink) {
    this.id = id;
    this.#link = link;
  }

  get isClosed(): boolean {
    return this.#handler === undefined;
  }

  get hasSentEnd(): boolean {
    return this.#sending === 'ended';
  }

  get #sendWindow(): number {
    return this.#link.sendWindows.initialStreamBytes + this.#sendCredit;
  }

  open(handler: StreamHandler): void {
    this.#handler = handler;
  }

  /** Sends a head that `encodeFields` has checked. */
  sendHead(fields: HeaderList, endsStream: boolean): void {
    if (this.isClosed || this.#sending !== 'open') return;
    this.#link.writer.headers(this.id, fields, endsStream);
    this.#link.guard.earn(0);
    if (!endsStream) return;
    this.#sending = 'ended';
    this.#maybeComplete();
  }

  /** Returns false when a part of the chunk has to wait. The handler then gets `onDrain`. */
  write(chunk: Buffer): boolean {
    if (this.isClosed || this.#sending !== 'open') return true;
    const sent = this.#unsent === undefined ? this.#send(chunk) : 0;
    if (sent < chunk.length) (this.#unsent ??= new ByteQueue()).push(chunk.subarray(sent));
    return this.#unsent === undefined;
  }

  /** Trailers that cannot be sent reset the stream, so that the message does not look complete without them. */
  end(trailers: HeaderList | undefined): void {
    if (this.isClosed || this.#sending !== 'open') return;
    if (trailers !== undefined) {
      this.#unsentTrailers = encodeFields([], trailers);
      if (this.#unsentTrailers === undefined) return this.reset(INTERNAL_ERROR);
    }
    this.#sending = 'ending';
    if (this.#unsent === undefined) this.#sendEnd();
  }

  sendQueued(): void {
    const unsent = this.#unsent;
    if (unsent === undefined) return;
    while (unsent.length > 0) {
      const sent = this.#send(unsent.peek());
      if (sent === 0) return;
      unsent.drop(sent);
    }
    this.#unsent = undefined;
    this.#link.sendWindows.forget(this);
    if (this.#sending === 'ending') this.#sendEnd();
    this.#handler?.onDrain();
  }

  /** Accepts the final head. `length` is the size that its body must have. */
  expectBody(length: number | undefined): void {
    this.#receiving = 'open';
    this.#expectedBytes = length;
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#deliverQueued(false);
  }

  reset(code: number): void {
    if (this.isClosed) return;
    // Both ends may have crossed the wire while the reader is still behind. No frame may follow them.
    const hasReceivedEnd = this.#receiving === 'ending' || this.#receiving === 'ended';
    if (!this.hasSentEnd || !hasReceivedEnd) this.#link.sendReset(this.id, code);
    this.close(code);
  }

  /** Resets the stream for the peer's fault (section 5.4.2). */
  refuse(code: number): void {
    this.reset(code);
    this.#link.onViolation();
  }

  /** Passes on a message that has arrived in full, even to a reader that has asked to wait. It is at most one window. */
  deliverComplete(): void {
    if (this.#receiving !== 'ending') return;
    // The peer reads no more, so nothing that the handler does in turn may be sent.
    this.#sending = 'ended';
    this.#unsent = undefined;
    this.#deliverQueued(true);
  }

  /** Closes the stream without a frame. */
  close(end: StreamEnd): void {
    const handler = this.#handler;
    if (handler === undefined) return;
    this.#handler = undefined;
    if (this.#unread !== undefined) this.#link.receiveWindows.addUnread(-this.#unread.length);
    this.#link.sendWindows.forget(this);
    this.#unread = undefined;
    this.#unsent = undefined;
    this.#link.onStreamClosed(this, end);
    handler.onClose(end);
  }

  receiveHeaders(head: MessageHead, endsStream: boolean): void {
    if (this.#receiving === 'head') {
      this.#handler?.onHead(head, endsStream);
      if (!endsStream) return;
      this.#receiving = 'ended';
      this.#maybeComplete();
    } else if (this.#receiving !== 'open') {
      this.refuse(STREAM_CLOSED);
    } else if (!endsStream || !head.isTrailers || (this.#expectedBytes ?? 0) !== 0) {
      this.refuse(PROTOCOL_ERROR);
    } else {
      this.#unreadTrailers = head.headers;
      this.#receiveEnd();
    }
  }

  receiveData(chunk: Buffer, flowBytes: number, endsStream: boolean): void {
    if (this.#receiving !== 'open') return this.refuse(this.#receiving === 'head' ? PROTOCOL_ERROR : STREAM_CLOSED);
    const { receiveWindows } = this.#link;
    if (this.#owedBytes + (this.#unread?.length ?? 0) + flowBytes > receiveWindows.wideBytes) return this.refuse(FLOW_CONTROL_ERROR);
    if (this.#expectedBytes !== undefined) {
      this.#expectedBytes -= chunk.length;
      if (this.#expectedBytes < 0 || (endsStream && this.#expectedBytes > 0)) return this.refuse(PROTOCOL_ERROR);
    }
    if (flowBytes > chunk.length) this.#replenish(flowBytes - chunk.length);
    if (chunk.length > 0 && this.#isPaused) {
      (this.#unread ??= new ByteQueue()).push(chunk);
      receiveWindows.addUnread(chunk.length);
    } else if (chunk.length > 0) {
      this.#deliver(chunk);
    }
    if (endsStream) this.#receiveEnd();
  }

  receiveWindowUpdate(bytes: number): void {
    if (bytes === 0) return this.refuse(PROTOCOL_ERROR);
    this.#sendCredit += bytes;
    this.onWindowWidened();
  }

  onWindowWidened(): void {
    if (this.#sendWindow > MAX_WINDOW_BYTES) this.refuse(FLOW_CONTROL_ERROR);
    else this.sendQueued();
  }

  /** Sends as much as the windows and the socket take, and returns how much that is. */
  #send(chunk: Buffer): number {
    const { writer, sendWindows, guard } = this.#link;
    let sent = 0;
    while (sent < chunk.length && this.#sendWindow > 0) {
      const bytes = Math.min(chunk.length - sent, MAX_PAYLOAD_BYTES, this.#sendWindow, sendWindows.room);
      if (bytes === 0) {
        sendWindows.wait(this);
        break;
      }
      this.#sendCredit -= bytes;
      sendWindows.spend(bytes);
      guard.earn(bytes);
      writer.data(this.id, bytes === chunk.length ? chunk : chunk.subarray(sent, sent + bytes));
      sent += bytes;
    }
    return sent;
  }

  #sendEnd(): void {
    const trailers = this.#unsentTrailers;
    if (trailers === undefined || trailers.length === 0) this.#link.writer.endStream(this.id);
    else this.#link.writer.headers(this.id, trailers, true);
    this.#sending = 'ended';
    this.#maybeComplete();
  }

  #deliver(chunk: Buffer): void {
    this.#replenish(chunk.length);
    this.#isPaused = this.#handler?.onData(chunk) === false;
  }

  #replenish(bytes: number): void {
    this.#owedBytes += bytes;
    if (this.#owedBytes < UPDATE_BYTES || this.#receiving !== 'open') return;
    this.#link.writer.windowUpdate(this.id, this.#owedBytes);
    this.#owedBytes = 0;
  }

  #receiveEnd(): void {
    this.#receiving = 'ending';
    this.#deliverQueued(false);
  }

  #deliverQueued(ignoresPause: boolean): void {
    while (this.#unread !== undefined) {
      if (this.#isPaused && !ignoresPause) return;
      const chunk = this.#unread.peek();
      this.#unread.drop(chunk.length);
      if (this.#unread.length === 0) this.#unread = undefined;
      this.#link.receiveWindows.addUnread(-chunk.length);
      this.#deliver(chunk);
    }
    if (this.#receiving !== 'ending') return;
    this.#receiving = 'ended';
    this.#handler?.onEnd(this.#unreadTrailers);
    this.#maybeComplete();
  }

  #maybeComplete(): void {
    if (this.#sending === 'ended' && this.#receiving === 'ended') this.close('complete');
  }
}
