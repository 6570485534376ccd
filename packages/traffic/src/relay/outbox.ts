import type { Socket } from 'node:net';
import { acquireBuffer, releaseBuffer } from './buffer-pool.ts';

/** A write of at most this size gets a small buffer of its own when nothing is queued. Most requests and replies take this path. */
const SMALL_BYTES = 4096;
/** Node passes on full TLS records (RFC 8446 section 5.1) one by one. Those of one event-loop turn are gathered into one write. */
const FULL_RECORD_BYTES = 16 * 1024;
const GATHER_BYTES = 64 * 1024;
/** Above this many queued bytes the writer is asked to pause, below half of it to continue. */
const HIGH_WATER_BYTES = 256 * 1024;
const LOW_WATER_BYTES = HIGH_WATER_BYTES / 2;

interface OutgoingBuffer {
  readonly buffer: Buffer;
  length: number;
}

/**
 * The write queue of one socket.
 *
 * 1. Every byte is copied once, into pooled buffers. The caller may reuse its chunk when `write` returns, and nothing is left to the
 *    garbage collector. (Buffers count as external memory. At 3 Gbit/s V8 would collect them a dozen times a second, which took a
 *    third of all CPU time.)
 * 2. The socket has one write at a time; bytes that arrive meanwhile are gathered into the next one.
 * 3. Queued bytes are bounded by the high-water mark and one chunk.
 */
export class Outbox {
  readonly #socket: Socket;
  readonly #onDrain: () => void;
  readonly #onWritten: (error?: Error | null) => void;
  readonly #full: OutgoingBuffer[] = [];
  #filling: OutgoingBuffer | undefined;
  /** The pooled buffer that the socket is writing. Small buffers are not pooled. */
  #written: OutgoingBuffer | undefined;
  #isWriting = false;
  #waitingBytes = 0;
  #wantsDrain = false;
  #flushScheduled = false;
  /** Bytes that are sent with the next write, or alone when their delay has passed. */
  #postponed: Uint8Array | undefined;

  constructor(socket: Socket, onDrain: () => void) {
    this.#socket = socket;
    this.#onDrain = onDrain;
    this.#onWritten = (error) => this.#settle(error);
  }

  /** Writes `head` and the chunk. Returns false when the caller should wait for the drain callback. */
  write(chunk: Uint8Array, head?: Uint8Array): boolean {
    if (this.#postponed !== undefined) return this.#writeWithPostponed(chunk, head);
    const bytes = chunk.length + (head?.length ?? 0);
    if (!this.#isWriting && this.#waitingBytes === 0 && bytes <= SMALL_BYTES) {
      this.#writeSmall(chunk, head, bytes);
      return true;
    }
    if (head !== undefined) this.#append(head);
    this.#append(chunk);
    if (!this.#isWriting) {
      if (chunk.length === FULL_RECORD_BYTES && this.#waitingBytes < GATHER_BYTES) this.#scheduleFlush();
      else this.#flush();
    }
    if (this.#waitingBytes < HIGH_WATER_BYTES) return true;
    this.#wantsDrain = true;
    return false;
  }

  /** Delays a small write so that it can merge with the next one. `schedule` sets when it is sent at the latest. */
  writeLater(bytes: Uint8Array, schedule: (flush: () => void) => void): void {
    this.#flushPostponed();
    this.#postponed = bytes;
    schedule(() => {
      if (this.#postponed === bytes) this.#flushPostponed();
    });
  }

  /** Writes what is queued, then half-closes the socket. */
  end(): void {
    this.#flushPostponed();
    for (let next = this.#next(); next !== undefined; next = this.#next()) {
      // The socket queues these buffers itself, so they cannot return to the pool.
      this.#socket.write(next.buffer.subarray(0, next.length));
    }
    this.#socket.end();
  }

  #writeWithPostponed(chunk: Uint8Array, head: Uint8Array | undefined): boolean {
    const postponed = this.#postponed ?? new Uint8Array();
    this.#postponed = undefined;
    return this.write(chunk, head === undefined ? postponed : Buffer.concat([postponed, head]));
  }

  #flushPostponed(): void {
    const postponed = this.#postponed;
    this.#postponed = undefined;
    if (postponed !== undefined && !this.#socket.destroyed) this.write(postponed);
  }

  #writeSmall(chunk: Uint8Array, head: Uint8Array | undefined, bytes: number): void {
    const copy = Buffer.allocUnsafe(bytes);
    if (head !== undefined) copy.set(head);
    copy.set(chunk, head?.length ?? 0);
    this.#isWriting = true;
    this.#socket.write(copy, this.#onWritten);
  }

  #append(bytes: Uint8Array): void {
    let from = 0;
    while (from < bytes.length) {
      this.#filling ??= { buffer: acquireBuffer(), length: 0 };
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
    if (this.#isWriting) return;
    const next = this.#next();
    if (next === undefined) return;
    this.#isWriting = true;
    this.#written = next;
    this.#socket.write(next.buffer.subarray(0, next.length), this.#onWritten);
  }

  #scheduleFlush(): void {
    if (this.#flushScheduled) return;
    this.#flushScheduled = true;
    setImmediate(() => {
      this.#flushScheduled = false;
      this.#flush();
    });
  }

  /** The socket has finished a write. After an error the buffer is not reused, because the kernel may still read it. */
  #settle(error: Error | null | undefined): void {
    const done = this.#written;
    this.#written = undefined;
    this.#isWriting = false;
    if (error) {
      this.#full.length = 0;
      this.#filling = undefined;
      this.#waitingBytes = 0;
      return;
    }
    if (done !== undefined) releaseBuffer(done.buffer);
    if (this.#waitingBytes > 0) this.#flush();
    if (!this.#wantsDrain || this.#waitingBytes > LOW_WATER_BYTES) return;
    this.#wantsDrain = false;
    this.#onDrain();
  }
}
