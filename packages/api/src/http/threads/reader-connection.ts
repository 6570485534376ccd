import type { Socket } from 'node:net';
import { hasAt } from '@lictor/base';
import { detachSocket } from '@lictor/base/system';
import type { Copies, CopyLookup } from '../../threads/copies.ts';
import { END_OF_HEAD, MAX_HEAD_BYTES } from '../direct/request-reader.ts';
import type { HttpCopy, Returned } from './messages.ts';

/** These limit what one connection adds to a round, and what it writes before it waits for its client. */
const MAX_REQUESTS = 128;
const MAX_WRITE_BYTES = 256 * 1024;
/** Reading pauses when this many bytes wait behind the requests that are being answered. */
const MAX_UNREAD_BYTES = 64 * 1024;
const GET = Buffer.from('GET ');
const NOTHING = Buffer.alloc(0);

export interface ReaderOptions {
  readonly copies: Copies<HttpCopy>;
  readonly keepAliveMs: number;
  /** The lines that end the head of an answer, with the empty one. */
  lastLines(): string;
}

export type Departure = Pick<Returned, 'connection' | 'unread' | 'answersUntilMiss'>;

/**
 * Serves a connection in a worker thread, for as long as it asks for kept answers. It parses nothing: the bytes of a request up to its empty
 * line are the key, and the main thread reads them. With the first request that has no kept answer, the connection goes back.
 */
export class ReaderConnection {
  readonly #socket: Socket;
  readonly #options: ReaderOptions;
  readonly #onGone: (departure?: Departure) => void;
  #unread: Buffer = NOTHING;
  /** True while the connection waits for a round, or for its client to read. */
  #isWaiting = false;
  #answers = 0;
  #reasonToLeave: 'miss' | 'recall' | undefined;

  /** @param onGone is called once: with the connection when it goes back, and without when it has closed */
  constructor(socket: Socket, options: ReaderOptions, onGone: (departure?: Departure) => void) {
    this.#socket = socket;
    this.#options = options;
    this.#onGone = onGone;
    socket.on('data', (chunk: Buffer) => this.#onData(chunk));
    socket.on('end', () => this.#next());
    socket.on('error', () => socket.destroy());
    socket.on('close', () => onGone());
    socket.setTimeout(options.keepAliveMs, () => socket.destroy()).resume();
  }

  /** Gives the connection back as soon as its answers are written. */
  recall(): void {
    this.#reasonToLeave ??= 'recall';
    this.#next();
  }

  destroy(): void {
    this.#socket.destroy();
  }

  #onData(chunk: Buffer): void {
    this.#unread = this.#unread.length === 0 ? chunk : Buffer.concat([this.#unread, chunk]);
    if (this.#unread.length > MAX_UNREAD_BYTES) this.#socket.pause();
    this.#next();
  }

  #next(): void {
    const socket = this.#socket;
    if (this.#isWaiting || !socket.writable) return;
    if (this.#reasonToLeave !== undefined) return this.#leave();
    if (this.#unread.length <= MAX_UNREAD_BYTES && socket.isPaused()) socket.resume();
    if (this.#unread.length > 0) this.#ask();
    else if (socket.readableEnded) socket.destroySoon();
  }

  #ask(): void {
    const { copies } = this.#options;
    const bytes = this.#unread;
    const lookups: CopyLookup<HttpCopy>[] = [];
    const ends: number[] = [];
    for (let start = 0; lookups.length < MAX_REQUESTS && hasAt(bytes, start, GET); ) {
      const end = bytes.indexOf(END_OF_HEAD, start) + END_OF_HEAD.length;
      if (end < END_OF_HEAD.length || end - start > MAX_HEAD_BYTES) break;
      lookups.push(copies.lookUp(bytes.toString('latin1', start, end)));
      ends.push((start = end));
    }
    if (lookups.length === 0) {
      this.#reasonToLeave = 'miss';
      return this.#leave();
    }
    this.#isWaiting = true;
    copies.afterRound((tookMs) => this.#answer(lookups, ends, tookMs));
  }

  #answer(lookups: readonly CopyLookup<HttpCopy>[], ends: readonly number[], tookMs: number): void {
    const socket = this.#socket;
    if (!socket.writable) return;
    const lastLines = this.#options.lastLines();
    let text = '';
    let count = 0;
    for (const { confirmed } of lookups) {
      if (confirmed === undefined) this.#reasonToLeave = 'miss';
      if (confirmed === undefined || text.length >= MAX_WRITE_BYTES) break;
      text += confirmed.head + lastLines + confirmed.body;
      this.#options.copies.count(confirmed.path, tookMs);
      count++;
    }
    this.#answers += count;
    const end = ends[count - 1] ?? 0;
    this.#unread = end === this.#unread.length ? NOTHING : this.#unread.subarray(end);
    socket.write(text, 'latin1', this.#onWritten);
  }

  readonly #onWritten = (): void => {
    this.#isWaiting = false;
    this.#next();
  };

  #leave(): void {
    const socket = this.#socket;
    socket.removeAllListeners('data').removeAllListeners('close').pause();
    const chunks = [this.#unread];
    while (socket.readableLength > 0) chunks.push(socket.read() as Buffer);
    const connection = detachSocket(socket);
    socket.destroy();
    // The bytes are copied, because a message would carry all of the pool that a small Buffer is part of.
    const unread = new Uint8Array(Buffer.concat(chunks));
    this.#onGone({ connection, unread, answersUntilMiss: this.#reasonToLeave === 'miss' ? this.#answers : undefined });
  }
}
