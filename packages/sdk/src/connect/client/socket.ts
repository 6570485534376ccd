import { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { type Timer, toError } from '@lictor/base';
import type { UpstreamName } from '@lictor/protocol/internal';
import type { AgentLink } from '../agent-link.ts';
import { MeshError } from '../mesh-error.ts';
import { connectTo } from './connect.ts';

/**
 * A stream to a service, with the members of `net.Socket` that database clients use. It connects at its first use, and then emits `connect`.
 * A failure is an `error` event, with a `MeshError` when the service denies the caller or cannot be reached.
 */
export interface MeshSocket extends Duplex {
  /** Whether the socket has neither connected nor been destroyed yet. */
  readonly connecting: boolean;
  /** Begins to connect, unless a read, a write or a listener for `connect` has done so. A port or a host among the arguments is ignored. */
  connect(...ignored: unknown[]): this;
  setNoDelay(noDelay?: boolean): this;
  setKeepAlive(enable?: boolean, initialDelayMs?: number): this;
  /** Emits `timeout` after this long without activity, also while connecting. 0 turns it off. */
  setTimeout(timeoutMs: number, onTimeout?: () => void): this;
  ref(): this;
  unref(): this;
}

type Done = (error?: Error | null) => void;

/**
 * Stands in for a TLS socket that does not exist yet, because the instance is still to be chosen and verified. It does not connect when it is
 * created, because pg creates the socket with its client, and listens for `connect` and `error` only when that client connects.
 */
export class DeferredSocket extends Duplex implements MeshSocket {
  readonly #link: AgentLink;
  readonly #name: UpstreamName;
  /** The settings, and the one write or end, that wait for the connection. */
  readonly #waiting: { readonly apply: (socket: TLSSocket) => void; readonly onFailure: Done | undefined }[] = [];
  #dialing: AbortController | undefined;
  #connectTimeout: Timer | undefined;
  #socket: TLSSocket | undefined;

  constructor(link: AgentLink, name: UpstreamName) {
    super({ allowHalfOpen: false });
    this.#link = link;
    this.#name = name;
    this.on('newListener', (event) => event === 'connect' && this.connect());
  }

  get connecting(): boolean {
    return this.#socket === undefined && !this.destroyed;
  }

  connect(): this {
    if (this.#dialing !== undefined || this.destroyed) return this;
    this.#dialing = new AbortController();
    connectTo(this.#link, this.#name, { allowHalfOpen: true, signal: this.#dialing.signal }).then(
      (socket) => this.#attach(socket),
      (error: unknown) => this.destroy(toError(error)),
    );
    return this;
  }

  setNoDelay(noDelay?: boolean): this {
    return this.#whenConnected((socket) => socket.setNoDelay(noDelay));
  }

  setKeepAlive(enable?: boolean, initialDelayMs?: number): this {
    return this.#whenConnected((socket) => socket.setKeepAlive(enable, initialDelayMs));
  }

  setTimeout(timeoutMs: number, onTimeout?: () => void): this {
    if (onTimeout !== undefined) this[timeoutMs > 0 ? 'once' : 'off']('timeout', onTimeout);
    this.#connectTimeout?.cancel();
    if (this.connecting && timeoutMs > 0) this.#connectTimeout = this.#link.clock.setTimer(timeoutMs, () => void this.emit('timeout'));
    return this.#whenConnected((socket) => socket.setTimeout(timeoutMs));
  }

  ref(): this {
    return this.#whenConnected((socket) => socket.ref());
  }

  unref(): this {
    return this.#whenConnected((socket) => socket.unref());
  }

  override _read(): void {
    this.connect().#socket?.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: Done): void {
    this.connect().#whenConnected((socket) => socket.write(chunk, done), done);
  }

  /** Sends corked writes in one TLS record. */
  override _writev(writes: { readonly chunk: Buffer }[], done: Done): void {
    this._write(Buffer.concat(writes.map(({ chunk }) => chunk)), 'binary', done);
  }

  override _final(done: Done): void {
    this.connect().#whenConnected((socket) => socket.end(() => done()), done);
  }

  override _destroy(error: Error | null, done: Done): void {
    this.#connectTimeout?.cancel();
    this.#dialing?.abort();
    this.#socket?.destroy();
    for (const { onFailure } of this.#waiting.splice(0))
      onFailure?.(error ?? new MeshError('broken', `the socket was closed before it had connected to ${this.#name.Name}`));
    done(error);
  }

  #whenConnected(apply: (socket: TLSSocket) => void, onFailure?: Done): this {
    if (this.#socket === undefined) this.#waiting.push({ apply, onFailure });
    else apply(this.#socket);
    return this;
  }

  #attach(socket: TLSSocket): void {
    if (this.destroyed) return void socket.destroy();
    this.#socket = socket;
    this.#connectTimeout?.cancel();
    // Leaving the mesh closes this stream without an error. A client that has just been told to end may still be waiting for that close.
    const unwatch = this.#link.watch(() => this.#link.isClosed && this.destroy());
    this.once('close', unwatch);
    socket
      .on('data', (chunk: Buffer) => this.push(chunk) || socket.pause())
      .on('end', () => this.push(null))
      .on('timeout', () => this.emit('timeout'))
      .on('error', (error) => this.destroy(error))
      // After an orderly end, this stream stays until its reader has taken the rest.
      .on('close', () => socket.readableEnded || this.destroy())
      .resume();
    for (const { apply } of this.#waiting.splice(0)) apply(socket);
    this.emit('connect');
  }
}
