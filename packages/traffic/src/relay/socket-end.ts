import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { type ByteEnd, type EndHandler, REFUSAL, type Refusal } from './end.ts';
import { Outbox } from './outbox.ts';
import { readShared } from './shared-read.ts';

const KEEP_ALIVE_MS = 30_000;
/**
 * A plain or TLS socket as one end of a relay. The socket must have `allowHalfOpen` and be paused. TCP keep-alive detects peers that
 * disappeared without closing the connection.
 */
export class SocketEnd implements ByteEnd {
  readonly #socket: Socket;
  readonly #outbox: Outbox;
  #error: Error | undefined;
  #ended = false;
  #handler: EndHandler | undefined;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#outbox = new Outbox(socket, () => this.#handler?.onDrain());
    socket.setNoDelay(true);
    // Keep-alive costs four system calls, so only idle sockets get it.
    socket.setTimeout(KEEP_ALIVE_MS, () => socket.setKeepAlive(true, KEEP_ALIVE_MS));
    // An 'error' event without a listener would end the process, so this one is added at once.
    socket.on('error', (error) => {
      this.#error ??= error;
    });
  }

  attach(handler: EndHandler): void {
    const socket = this.#socket;
    if (socket.destroyed) {
      process.nextTick(() => handler.onClosed(this.#error ?? new Error('connection closed')));
      return;
    }
    this.#handler = handler;
    readShared(socket, (chunk) => handler.onData(chunk));
    socket.on('end', () => {
      this.#ended = true;
      handler.onFinish();
    });
    socket.on('close', () => {
      const clean = this.#ended && socket.writableFinished;
      handler.onClosed(this.#error ?? (clean ? undefined : new Error('connection closed')));
    });
  }

  write(chunk: Buffer): boolean {
    return this.#outbox.write(chunk);
  }

  finish(): void {
    this.#outbox.end();
  }

  /** Resets the connection. A stream that was refused before any byte was written is closed normally instead, as Consul's proxy does. */
  abort(refusal: Refusal): void {
    const socket = this.#socket;
    if (socket.destroyed) return;
    // Node cannot reset a TLS connection. The missing close_notify tells the peer that the stream was truncated.
    if (socket instanceof TLSSocket || (refusal.code !== REFUSAL.reset && socket.bytesWritten === 0)) socket.destroy();
    else socket.resetAndDestroy();
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }
}
