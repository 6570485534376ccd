import type { HeaderList } from '../http/headers.ts';
import type { Dialect } from './dialects.ts';
import { type Framing, InvalidMessage } from './syntax.ts';

const CR = 0x0d;
const LF = 0x0a;
const HEAD_END = Buffer.from('\r\n\r\n');

export interface MessageHandler {
  /** Receives a head without its final empty line. It may throw `InvalidMessage`. */
  onHead(text: string): void;
  /** The chunk is valid only during the call. */
  onBody(chunk: Buffer): void;
  /** Called at the end of a body that is framed by a length or by chunks. */
  onBodyEnd(trailers?: HeaderList): void;
  /** Called for an invalid message. No other call follows. */
  onInvalid(error: InvalidMessage): void;
}

type State = 'waiting' | 'head' | 'body' | 'chunk-size' | 'chunk-data' | 'chunk-end' | 'trailers' | 'stopped';

/**
 * Divides the bytes of a connection into heads and bodies.
 *
 * 1. At the start, after a head and after a body, the decoder waits for `expectHead` or `expectBody`. Bytes that arrive meanwhile form the
 *    backlog.
 * 2. The result does not depend on how the bytes were divided into reads.
 */
export class Decoder {
  readonly #handler: MessageHandler;
  readonly #dialect: Dialect;
  readonly #maxSectionBytes: () => number;
  #state: State = 'waiting';
  #backlog: Buffer | undefined;
  /** The unfinished line, and the finished lines of an unfinished head or of trailers. */
  #line = '';
  #section: string[] = [];
  #sectionBytes = 0;
  #extensionBytes = 0;
  /** The bytes that are still to come of the body or the current chunk. */
  #remainingBytes = 0;

  /** `maxSectionBytes` returns the present limit for a head, for trailers and for the first line of a chunk. */
  constructor(handler: MessageHandler, dialect: Dialect, maxSectionBytes: () => number) {
    this.#handler = handler;
    this.#dialect = dialect;
    this.#maxSectionBytes = maxSectionBytes;
  }

  get isWaiting(): boolean {
    return this.#state === 'waiting';
  }

  get hasBacklog(): boolean {
    return this.#backlog !== undefined;
  }

  get hasPartialHead(): boolean {
    return this.#state === 'head' && (this.#line !== '' || this.#section.length > 0);
  }

  expectHead(): void {
    this.#enter('head');
  }

  /** With a length of zero the decoder goes on waiting. */
  expectBody(framing: Framing): void {
    if (framing === 0) return;
    this.#extensionBytes = 0;
    this.#remainingBytes = typeof framing === 'number' ? framing : Number.POSITIVE_INFINITY;
    this.#enter(framing === 'chunked' ? 'chunk-size' : 'body');
  }

  /** Discards the backlog and all later bytes. */
  stop(): void {
    this.#state = 'stopped';
    this.#backlog = undefined;
  }

  /** Decodes a chunk, and keeps no reference to it. The caller must bound the backlog, by not reading while there is one. */
  push(chunk: Buffer): void {
    if (this.#backlog !== undefined) {
      this.#backlog = Buffer.concat([this.#backlog, chunk]);
      return;
    }
    const rest = this.#decode(chunk);
    if (rest !== undefined) this.#backlog = Buffer.from(rest);
  }

  decodeBacklog(): void {
    const backlog = this.#backlog;
    this.#backlog = undefined;
    if (backlog !== undefined) this.#backlog = this.#decode(backlog);
  }

  #enter(state: State): void {
    if (this.#state !== 'stopped') this.#state = state;
    if (this.#section.length > 0) this.#section = [];
    this.#sectionBytes = 0;
  }

  /** Returns the rest of the chunk when the decoder has to wait, and otherwise undefined. */
  #decode(chunk: Buffer): Buffer | undefined {
    try {
      for (let at = 0; at < chunk.length && this.#state !== 'stopped'; ) {
        if (this.#state === 'waiting') return chunk.subarray(at);
        if (this.#state === 'body' || this.#state === 'chunk-data') at = this.#readData(chunk, at);
        else if (this.#state === 'head' && this.#sectionBytes === 0) at = this.#readHead(chunk, at);
        else at = this.#readLine(chunk, at);
      }
    } catch (error) {
      this.stop();
      this.#handler.onInvalid(InvalidMessage.from(error));
    }
    return undefined;
  }

  /** Nearly every head arrives in one read and is taken whole. The others are read line by line. */
  #readHead(chunk: Buffer, at: number): number {
    const found = chunk[at] === CR || chunk[at] === LF ? -1 : chunk.indexOf(HEAD_END, at);
    const end = found + HEAD_END.length;
    if (found < 0 || end - at > this.#maxSectionBytes()) return this.#readLine(chunk, at);
    const text = chunk.toString('latin1', at, end - 2);
    if (this.#dialect.needsRepair(text)) return this.#readLine(chunk, at);
    this.#enter('waiting');
    this.#handler.onHead(text);
    return end;
  }

  #readData(chunk: Buffer, at: number): number {
    const end = Math.min(chunk.length, at + this.#remainingBytes);
    this.#remainingBytes -= end - at;
    this.#handler.onBody(chunk.subarray(at, end));
    if (this.#remainingBytes > 0) return end;
    if (this.#state === 'chunk-data') this.#enter('chunk-end');
    else if (this.#state === 'body') this.#endBody(undefined);
    return end;
  }

  #readLine(chunk: Buffer, at: number): number {
    const found = chunk.indexOf(LF, at);
    const end = found < 0 ? chunk.length : found + 1;
    this.#sectionBytes += end - at;
    const maxBytes = this.#maxSectionBytes();
    if (this.#sectionBytes > maxBytes) {
      const isHeaders = this.#state === 'head' || this.#state === 'trailers';
      throw isHeaders ? new InvalidMessage(`headers larger than ${maxBytes} bytes`, 431) : new InvalidMessage('chunk line too long', 413);
    }
    const line = this.#line + chunk.toString('latin1', at, end);
    this.#line = found < 0 ? line : '';
    if (found >= 0) this.#takeLine(line);
    return end;
  }

  #takeLine(line: string): void {
    if (this.#state === 'chunk-size') {
      this.#beginChunk(line);
    } else if (this.#state === 'chunk-end') {
      if (!this.#dialect.chunkEnd.test(line)) throw new InvalidMessage('chunk longer than its size');
      this.#enter('chunk-size');
    } else {
      const regular = this.#dialect.readLine(line);
      if (regular === '\r\n') this.#endSection(this.#section.join(''));
      else this.#dialect.appendLine(this.#section, regular);
    }
  }

  #beginChunk(line: string): void {
    const { chunkLine, maxExtensionBytes } = this.#dialect;
    const [, size = '', extensions = ''] = chunkLine.exec(line) ?? [];
    this.#remainingBytes = Number.parseInt(size, 16);
    if (!Number.isSafeInteger(this.#remainingBytes)) throw new InvalidMessage('invalid chunk size');
    this.#extensionBytes += extensions.length;
    if (this.#extensionBytes > maxExtensionBytes) throw new InvalidMessage(`chunk extensions larger than ${maxExtensionBytes} bytes`, 413);
    this.#enter(this.#remainingBytes === 0 ? 'trailers' : 'chunk-data');
  }

  /** Empty lines before a head are skipped (RFC 9112 section 2.2), and count towards its size. */
  #endSection(text: string): void {
    if (this.#state === 'trailers') {
      this.#endBody(text === '' ? undefined : this.#dialect.parseTrailers(text));
    } else if (text !== '') {
      this.#enter('waiting');
      this.#handler.onHead(text);
    }
  }

  #endBody(trailers: HeaderList | undefined): void {
    this.#enter('waiting');
    this.#handler.onBodyEnd(trailers);
  }
}
