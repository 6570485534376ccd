import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { HeaderList } from '../http/headers.ts';
import { Outbox } from '../relay/outbox.ts';
import { serviceWrites } from '../relay/read-pacer.ts';
import { type EncodedHead, encodeFieldLines } from './encode-head.ts';
import { type Framing, InvalidMessage } from './syntax.ts';

const GATHER_BYTES = 4096;

/**
 * Frames messages and writes them to a socket.
 *
 * 1. A head and small chunks are gathered until the event loop has read all sockets of its turn. A small message therefore takes one
 *    write and one TLS record, a peer with many connections is woken once, and an event of a stream never waits for the next one.
 * 2. No byte beyond the announced length is written.
 */
export class Encoder {
  readonly #socket: Duplex;
  readonly #outbox: Outbox;
  readonly #batch = serviceWrites();
  /** A number counts the bytes that are still to come. */
  #framing: Framing = 0;
  #gathered = '';
  #isFull = false;

  constructor(socket: Duplex, onDrain: () => void) {
    this.#socket = socket;
    // The outbox uses only what every writable stream has.
    this.#outbox = new Outbox(socket as Socket, () => {
      this.#isFull = false;
      onDrain();
    });
  }

  /** Whether the writer should wait for `onDrain`. */
  get isFull(): boolean {
    return this.#isFull;
  }

  /** Whether all bytes have left. */
  get isEmpty(): boolean {
    return this.#gathered === '' && this.#outbox.isEmpty;
  }

  /** Whether the peer takes the end of the connection for the end of the body. */
  get endsByClose(): boolean {
    return this.#framing === 'close';
  }

  begin({ text, framing }: EncodedHead): void {
    this.#framing = framing;
    this.#gathered += text;
    this.#scheduleFlush();
  }

  /** @throws InvalidMessage */
  write(chunk: Buffer): boolean {
    // An empty chunk would end a chunked body.
    if (chunk.length === 0) return !this.#isFull;
    if (typeof this.#framing === 'number') {
      if (chunk.length > this.#framing) throw new InvalidMessage('body longer than content-length');
      this.#framing -= chunk.length;
    }
    if (this.#framing === 'chunked') this.#gathered += `${chunk.length.toString(16)}\r\n`;
    if (this.#gathered.length + chunk.length <= GATHER_BYTES) this.#gathered += chunk.toString('latin1');
    else this.#send(chunk, this.#takeGathered());
    if (this.#framing === 'chunked') this.#gathered += '\r\n';
    this.#scheduleFlush();
    return !this.#isFull;
  }

  /** Only a chunked body can carry trailers. @throws InvalidMessage */
  end(trailers: HeaderList | undefined): void {
    if (this.#framing === 'close') {
      this.halfClose();
      return;
    }
    if (this.#framing === 'chunked') this.#gathered += `0\r\n${trailers === undefined ? '' : encodeFieldLines(trailers)}\r\n`;
    else if (this.#framing > 0) throw new InvalidMessage('body shorter than content-length');
    this.#scheduleFlush();
  }

  halfClose(): void {
    this.flush();
    if (this.#socket.writable) this.#outbox.end();
  }

  readonly flush = (): void => {
    const text = this.#gathered;
    this.#gathered = '';
    if (text === '' || !this.#socket.writable) return;
    // Text that is written directly needs no buffer, and without a callback it needs no tick.
    if (this.#outbox.isEmpty) this.#socket.write(text, 'latin1');
    else this.#send(Buffer.from(text, 'latin1'), undefined);
  };

  #takeGathered(): Buffer | undefined {
    const gathered = this.#gathered;
    this.#gathered = '';
    return gathered === '' ? undefined : Buffer.from(gathered, 'latin1');
  }

  #send(chunk: Buffer, before: Buffer | undefined): void {
    if (this.#socket.writable && !this.#outbox.write(chunk, before)) this.#isFull = true;
  }

  #scheduleFlush(): void {
    if (this.#gathered !== '') this.#batch.defer(this.flush);
  }
}
