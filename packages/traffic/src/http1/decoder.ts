import type { HeaderList } from '../http/headers.ts';
import { Fields } from './fields.ts';
import { type Framing, InvalidMessage } from './syntax.ts';

/** The limit for a head, and for trailers. */
const MAX_HEAD_BYTES = 64 * 1024;
/** The limit for all chunk extensions of a message together. They are checked and dropped. */
const MAX_EXTENSION_BYTES = 16 * 1024;

const CR = 0x0d;
const LF = 0x0a;
const HEAD_END = Buffer.from('\r\n\r\n');
/** A size, then extensions of the forms `;name`, `;name=token` and `;name="quoted"` (RFC 9112 section 7.1.1). */
const CHUNK_LINE =
  /^([0-9a-f]{1,16})((?:[ \t]*;[ \t]*[\w!#$%&'*+.^`|~-]+(?:=(?:[\w!#$%&'*+.^`|~-]+|"(?:[\t !#-[\]-~\x80-\xff]|\\[\t -~\x80-\xff])*"))?)*)\r\n$/i;

export interface MessageHandler {
  /** Gets a head without its empty line. It may throw `InvalidMessage`. */
  onHead(text: string): void;
  /** The chunk is valid only during the call. */
  onBody(chunk: Buffer): void;
  /** Ends a body that has a length or chunks. */
  onBodyEnd(trailers?: HeaderList): void;
  /** The last call. */
  onInvalid(error: InvalidMessage): void;
}

type State = 'waiting' | 'head' | 'body' | 'chunk-size' | 'chunk-data' | 'chunk-end' | 'trailers' | 'stopped';

/**
 * Divides the bytes of a connection into heads and bodies.
 *
 * 1. At first, after a head and after a body it waits until it is told what to expect. Bytes that arrive meanwhile form the backlog.
 * 2. Which messages it accepts, and what it reads in them, does not depend on how the bytes were divided into reads.
 */
export class Decoder {
  readonly #handler: MessageHandler;
  #state: State = 'waiting';
  #backlog: Buffer | undefined;
  /** The unfinished line, and the finished lines of an unfinished head or of trailers. */
  #line = '';
  #section = '';
  #sectionBytes = 0;
  #extensionBytes = 0;
  /** What is missing of the body or the chunk. */
  #remainingBytes = 0;

  constructor(handler: MessageHandler) {
    this.#handler = handler;
  }

  get isWaiting(): boolean {
    return this.#state === 'waiting';
  }

  get hasBacklog(): boolean {
    return this.#backlog !== undefined;
  }

  get hasPartialHead(): boolean {
    return this.#state === 'head' && (this.#line !== '' || this.#section !== '');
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

  /** Keeps no reference to the chunk. The caller bounds the backlog by not reading while there is one. */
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
    this.#section = '';
    this.#sectionBytes = 0;
  }

  /** Returns the bytes that have to wait. */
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
    const found = chunk[at] === CR ? -1 : chunk.indexOf(HEAD_END, at);
    const end = found + HEAD_END.length;
    if (found < 0 || end - at > MAX_HEAD_BYTES) return this.#readLine(chunk, at);
    this.#enter('waiting');
    this.#handler.onHead(chunk.toString('latin1', at, end - 2));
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
    if (this.#sectionBytes > MAX_HEAD_BYTES) {
      const isHeaders = this.#state === 'head' || this.#state === 'trailers';
      throw isHeaders
        ? new InvalidMessage(`headers larger than ${MAX_HEAD_BYTES} bytes`, 431)
        : new InvalidMessage('chunk line too long', 413);
    }
    const line = this.#line + chunk.toString('latin1', at, end);
    this.#line = found < 0 ? line : '';
    if (found >= 0) this.#takeLine(line);
    return end;
  }

  #takeLine(line: string): void {
    if (!line.endsWith('\r\n')) throw new InvalidMessage('line without CRLF');
    if (this.#state === 'chunk-size') {
      this.#beginChunk(line);
    } else if (this.#state === 'chunk-end') {
      if (line !== '\r\n') throw new InvalidMessage('chunk longer than its size');
      this.#enter('chunk-size');
    } else if (line === '\r\n') {
      this.#endSection(this.#section);
    } else {
      this.#section += line;
    }
  }

  #beginChunk(line: string): void {
    const [, size = '', extensions = ''] = CHUNK_LINE.exec(line) ?? [];
    this.#remainingBytes = Number.parseInt(size, 16);
    if (!Number.isSafeInteger(this.#remainingBytes)) throw new InvalidMessage('invalid chunk size');
    this.#extensionBytes += extensions.length;
    if (this.#extensionBytes > MAX_EXTENSION_BYTES)
      throw new InvalidMessage(`chunk extensions larger than ${MAX_EXTENSION_BYTES} bytes`, 413);
    this.#enter(this.#remainingBytes === 0 ? 'trailers' : 'chunk-data');
  }

  /** Empty lines before a head are skipped (RFC 9112 section 2.2), and count towards its size. */
  #endSection(text: string): void {
    if (this.#state === 'trailers') {
      this.#endBody(text === '' ? undefined : parseTrailers(text));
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

function parseTrailers(text: string): HeaderList {
  const { headers, host, contentLength, isChunked } = new Fields(text, 0);
  if (host !== undefined || contentLength !== undefined || isChunked) throw new InvalidMessage('host or framing in trailers');
  return headers;
}
