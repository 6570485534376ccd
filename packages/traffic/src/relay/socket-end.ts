import type { Socket } from 'node:net';
import { resetSocket } from '@lictor/base/system';
import { type ByteEnd, type EndHandler, REFUSAL, type Refusal } from './end.ts';
import { Outbox } from './outbox.ts';
import { attachSocket } from './socket.ts';

/** How long a peer that does not read can delay a reset, which waits for the bytes that were written before it. */
const FLUSH_MS = 1000;

/** A TCP, TLS or Unix socket as one end of a relay. */
export class SocketEnd implements ByteEnd {
  readonly #socket: Socket;
  readonly #outbox: Outbox;
  #handler: EndHandler | undefined;
  #hasWritten = false;
  #isAborted = false;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#outbox = new Outbox(socket, () => this.#handler?.onDrain());
    // An 'error' event without a listener would end the process. `attach` reports the error.
    socket.on('error', () => undefined);
  }

  attach(handler: EndHandler): void {
    const socket = this.#socket;
    this.#handler = handler;
    attachSocket(socket, {
      onData: (chunk) => (this.#isAborted ? this.#resetSoon() : handler.onData(chunk)),
      onFinish: () => handler.onFinish(),
      onClosed: (error) =>
        handler.onClosed(error ?? (socket.readableEnded && socket.writableFinished ? undefined : new Error('connection closed'))),
    });
  }

  write(chunk: Buffer): boolean {
    this.#hasWritten = true;
    return this.#isAborted || this.#outbox.writeAlone(chunk);
  }

  finish(): void {
    if (!this.#isAborted) this.#outbox.end();
  }

  /** Resets the connection. A stream that was refused before any byte was written is closed normally instead, as Consul's proxy does. */
  abort({ code }: Refusal): void {
    const socket = this.#socket;
    if (socket.destroyed || this.#isAborted) return;
    this.#isAborted = true;
    if (code === REFUSAL.reset && !this.#outbox.isEmpty) this.#resetAfterWrites();
    else if (code === REFUSAL.reset || this.#hasWritten) resetSocket(socket);
    else socket.destroy();
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    if (!this.#isAborted) this.#socket.resume();
  }

  /**
   * An application often says why it ends a connection just before it does, and its peer should get those bytes. The rest of a complete
   * stream waits for a slow reader without a limit, as it would in TCP, unless that reader sends something.
   */
  #resetAfterWrites(): void {
    if (this.#socket.writableEnded) this.#socket.resume();
    else this.#resetSoon();
    this.#outbox.whenWritten(() => resetSocket(this.#socket));
  }

  #resetSoon(): void {
    const socket = this.#socket;
    socket.pause();
    if (socket.timeout !== FLUSH_MS) socket.setTimeout(FLUSH_MS, () => resetSocket(socket));
  }
}
