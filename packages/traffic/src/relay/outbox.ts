import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { acquireBuffer, MAX_BUFFER_BYTES, releaseBuffer } from './buffer-pool.ts';
import { joinInPlace } from './shared-read.ts';

/** A write of at most this size gets a small buffer of its own when nothing is queued. Most requests and replies take this path. */
const SMALL_BYTES = 4096;
/** Node passes on TLS records (RFC 8446 section 5.1) one by one. After a full one, less a few bytes of framing, more are likely to follow. */
const FULL_RECORD_BYTES = 16 * 1024;
const FRAMING_BYTES = 16;
/** Above this many unsent bytes the writer is asked to pause, below half of it to continue. */
const HIGH_WATER_BYTES = 256 * 1024;
const LOW_WATER_BYTES = HIGH_WATER_BYTES / 2;

interface OutgoingBuffer {
  readonly buffer: Buffer;
  length: number;
}

/**
 * The write queue of one socket.
 *
 * 1. Every byte is copied once, into pooled buffers, unless TLS can encrypt it at once. The caller may reuse its chunk when `write`
 *    returns, and nothing is left to the garbage collector. (Buffers count as external memory. At 3 Gbit/s V8 would collect them a dozen
 *    times a second, which took a third of all CPU time.)
 * 2. The socket has one write at a time; bytes that arrive meanwhile are gathered into the next one.
 * 3. The TLS records that one connection delivers in a row are gathered into one write, which waits at most for the end of the
 *    event-loop turn. Only one outbox gathers at a time, so all streams can use the same few buffers.
 * 4. Unsent bytes are bounded by the high-water mark and one chunk.
 */
export class Outbox {
  static #gathering: Outbox | undefined;

  readonly #socket: Socket;
  readonly #onDrain: () => void;
  readonly #onWritten: (error?: Error | null) => void;
  readonly #full: OutgoingBuffer[] = [];
  #filling: OutgoingBuffer | undefined;
  /** The pooled buffer that the socket is writing. Small buffers are not pooled. */
  #written: Buffer | undefined;
  /** The size of the write in progress, unless it is small. */
  #writtenBytes = 0;
  #isWriting = false;
  #waitingBytes = 0;
  #wantsDrain = false;

  constructor(socket: Socket, onDrain: () => void) {
    this.#socket = socket;
    this.#onDrain = onDrain;
    this.#onWritten = (error) => this.#settle(error);
  }

  /** Whether all bytes have left, so that a small write directly to the socket overtakes none and queues behind none. */
  get isEmpty(): boolean {
    return !this.#isWriting && this.#waitingBytes === 0 && this.#socket.writableLength === 0;
  }

  /** Writes `head` and the chunk. Returns false when the caller should wait for the drain callback. */
  write(chunk: Uint8Array, head?: Uint8Array): boolean {
    const bytes = chunk.length + (head?.length ?? 0);
    if (!this.#isWriting && this.#waitingBytes === 0 && bytes <= SMALL_BYTES) {
      this.#writeSmall(chunk, head, bytes);
      return true;
    }
    if (!this.#writeWithoutCopy(chunk, head)) this.#writeCopy(chunk, head, bytes);
    if (this.#unsentBytes < HIGH_WATER_BYTES) return true;
    this.#wantsDrain = true;
    return false;
  }

  /**
   * Like `write`, for a chunk that is seldom followed by another in the same tick. A small one is written without a callback, for which Node
   * would schedule a tick. That tick takes about a twelfth of a lightly loaded relay's CPU time.
   */
  writeAlone(chunk: Uint8Array): boolean {
    if (chunk.length > SMALL_BYTES || !this.isEmpty) return this.write(chunk);
    this.#socket.write(Buffer.from(chunk));
    return true;
  }

  /** @deprecated Use `write`. The bytes are written at once. */
  writeLater(bytes: Uint8Array, _schedule: (flush: () => void) => void): void {
    this.write(bytes);
  }

  /** Writes what is queued, then half-closes the socket. */
  end(): void {
    this.#handOver();
    this.#socket.end();
  }

  /** Writes what is queued, and calls back when the kernel has taken all of it. */
  whenWritten(callback: () => void): void {
    this.#handOver();
    if (this.#socket.writableEnded) this.#socket.end(callback);
    else this.#socket.write('', callback);
  }

  /** Makes another outbox, or none, the one that gathers, and lets the previous one write. */
  static #gatherIn(outbox: Outbox | undefined): void {
    const previous = Outbox.#gathering;
    if (previous === outbox) return;
    Outbox.#gathering = outbox;
    if (previous === undefined) setImmediate(() => Outbox.#gatherIn(undefined));
    else previous.#flush();
  }

  /** A write that the kernel has taken at once does not count, although its callback is still to come. */
  get #unsentBytes(): number {
    return this.#waitingBytes + Math.min(this.#writtenBytes, this.#socket.writableLength);
  }

  /** Passes all queued buffers to the socket. It queues them itself, so they cannot return to the pool. */
  #handOver(): void {
    for (let next = this.#next(); next !== undefined; next = this.#next()) this.#socket.write(next.buffer.subarray(0, next.length));
  }

  #writeSmall(chunk: Uint8Array, head: Uint8Array | undefined, bytes: number): void {
    const copy = Buffer.allocUnsafe(bytes);
    if (head !== undefined) copy.set(head);
    copy.set(chunk, head?.length ?? 0);
    this.#isWriting = true;
    this.#socket.write(copy, this.#onWritten);
  }

  /**
   * Node's TLS has encrypted or copied a chunk by the time that `write` returns, provided that the stream passes it on instead of queueing
   * it. Returns false, and writes nothing, in all other cases and for chunks that are better gathered.
   */
  #writeWithoutCopy(chunk: Uint8Array, head: Uint8Array | undefined): boolean {
    const socket = this.#socket;
    if (chunk.length <= FULL_RECORD_BYTES || this.#isWriting || this.#waitingBytes > 0 || !(socket instanceof TLSSocket)) return false;
    if (socket.connecting || socket.writableLength > 0 || socket.writableCorked > 0) return false;
    const whole = head === undefined ? chunk : joinInPlace(head, chunk);
    if (whole !== undefined) this.#startWrite(whole);
    return whole !== undefined;
  }

  #writeCopy(chunk: Uint8Array, head: Uint8Array | undefined, bytes: number): void {
    if (chunk.length <= FULL_RECORD_BYTES && chunk.length >= FULL_RECORD_BYTES - FRAMING_BYTES) Outbox.#gatherIn(this);
    const expectedBytes = Outbox.#gathering === this ? MAX_BUFFER_BYTES : this.#waitingBytes + bytes;
    if (head !== undefined) this.#append(head, expectedBytes);
    this.#append(chunk, expectedBytes);
    this.#flush();
  }

  #append(bytes: Uint8Array, expectedBytes: number): void {
    let from = 0;
    while (from < bytes.length) {
      this.#filling ??= { buffer: acquireBuffer(expectedBytes), length: 0 };
      const { buffer, length } = this.#filling;
      const take = Math.min(bytes.length - from, buffer.length - length);
      buffer.set(from === 0 && take === bytes.length ? bytes : bytes.subarray(from, from + take), length);
      this.#filling.length += take;
      this.#waitingBytes += take;
      from += take;
      if (this.#filling.length < buffer.length) return;
      this.#full.push(this.#filling);
      this.#filling = undefined;
    }
  }

  #next(): OutgoingBuffer | undefined {
    const next = this.#full.shift() ?? this.#filling;
    if (next === this.#filling) this.#filling = undefined;
    this.#waitingBytes -= next?.length ?? 0;
    return next;
  }

  #flush(): void {
    if (this.#isWriting || (Outbox.#gathering === this && this.#full.length === 0)) return;
    const next = this.#next();
    if (next === undefined) return;
    this.#written = next.buffer;
    this.#startWrite(next.buffer.subarray(0, next.length));
  }

  #startWrite(bytes: Uint8Array): void {
    this.#isWriting = true;
    this.#writtenBytes = bytes.length;
    this.#socket.write(bytes, this.#onWritten);
  }

  /** The socket has finished a write. After an error the buffer is not reused, because the kernel may still read it. */
  #settle(error: Error | null | undefined): void {
    const done = this.#written;
    this.#written = undefined;
    this.#writtenBytes = 0;
    this.#isWriting = false;
    if (error) {
      this.#full.length = 0;
      this.#filling = undefined;
      this.#waitingBytes = 0;
      return;
    }
    if (done !== undefined) releaseBuffer(done);
    if (this.#waitingBytes > 0) this.#flush();
    if (!this.#wantsDrain || this.#unsentBytes > LOW_WATER_BYTES) return;
    this.#wantsDrain = false;
    this.#onDrain();
  }
}
