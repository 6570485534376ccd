import { Duplex } from 'node:stream';
import { attachSocket } from '../http1/socket.ts';

/**
 * Stands between a session and its socket. node:http2 would otherwise take the socket over, which rules out two things:
 *
 * 1. Sending a frame of our own. The session writes whole frames in each call, so another one fits between any two calls.
 * 2. Reading on while the session does not. Older versions of Node stop reading while a write is unfinished, so two peers that have both
 *    filled the buffers of TCP would wait for each other for ever.
 */
export class Wire extends Duplex {
  /** How much is read from the socket while the session does not read. It must cover all that flow control lets the peer send. */
  readAheadBytes = 0;
  readonly #socket: Duplex;
  /**
   * Callbacks that wait for the session's first frame, which no other frame may precede (RFC 9113, section 3.4). Undefined once it is sent.
   */
  #afterPreface: (() => void)[] | undefined = [];

  constructor(socket: Duplex, firstBytes?: Buffer) {
    super({ allowHalfOpen: true });
    this.#socket = socket;
    if (firstBytes !== undefined) this.push(firstBytes);
    attachSocket(socket, {
      onData: (chunk) => {
        if (!this.push(Buffer.from(chunk)) && this.readableLength > this.readAheadBytes) socket.pause();
      },
      onFinish: () => this.push(null),
      close: () => this.destroy(),
    });
  }

  /** Sends a frame of our own. `done` is called once the frame is queued, ahead of everything that the session writes afterwards. */
  insertFrame(frame: Buffer, done: () => void): void {
    if (this.#afterPreface !== undefined) return void this.#afterPreface.push(() => this.insertFrame(frame, done));
    if (this.writable) this.write(frame);
    done();
  }

  override _read(): void {
    if (this.#socket.isPaused()) this.#socket.resume();
  }

  /** The session writes the head and the payload of a frame separately. Joined, they take one system call and one TLS record. */
  override _writev(writes: { chunk: Buffer }[], done: (error?: Error | null) => void): void {
    this.#socket.write(Buffer.concat(writes.map(({ chunk }) => chunk)), done);
    if (this.#afterPreface === undefined) return;
    for (const waiting of this.#afterPreface) process.nextTick(waiting);
    this.#afterPreface = undefined;
  }

  override _final(done: () => void): void {
    this.#socket.end(done);
  }

  override _destroy(_error: Error | null, done: () => void): void {
    this.#socket.destroy();
    done();
  }
}
