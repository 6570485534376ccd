import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { isReset } from '@lictor/base/system';
import { readShared } from './shared-read.ts';

/** With these settings an idle connection survives an outage of two minutes, and a peer that has vanished is noticed within three. */
const KEEP_ALIVE = { idleMs: 30_000, intervalMs: 15_000, probes: 9 };
/** Node before 26.4 always gives up after ten probes in ten seconds. It probes rarely, so that a short outage seldom meets the probes. */
const IDLE_MS_WITH_FIXED_PROBES = 600_000;
const hasFixedProbes = Socket.prototype.setKeepAlive.length < 4;
/** How long a half-closed connection may be idle before it is checked. */
const HALF_CLOSED_IDLE_MS = 30_000;

export interface SocketHandler {
  /** The chunk is valid only during the call. */
  onData(chunk: Buffer): void;
  /** Called when the peer has half-closed the connection. */
  onFinish(): void;
  /** The last event, exactly once. It has no error when the socket was closed in order, or by this side. */
  onClosed(error: Error | undefined): void;
}

/**
 * Begins to read from a socket, for relays, tunnels and both versions of HTTP. The handler also learns what has happened to the socket
 * before this call, such as a half-close while the other side was being dialled. It is never called synchronously.
 */
export function attachSocket(socket: Duplex, handler: SocketHandler): void {
  let isClosed = false;
  const onClosed = (): void => {
    if (isClosed) return;
    isClosed = true;
    handler.onClosed(socket.errored ?? undefined);
  };
  const onFinish = (): void => {
    handler.onFinish();
    if (socket instanceof Socket) watchHalfClosed(socket);
  };
  socket.allowHalfOpen = true;
  socket.on('error', (error) => {
    // A TLS socket reports some errors without closing.
    socket.destroy(error);
    onClosed();
  });
  if (socket.destroyed) return process.nextTick(onClosed);
  socket.on('close', onClosed);
  if (socket.readableEnded) process.nextTick(onFinish);
  else socket.on('end', onFinish);
  if (socket instanceof Socket) {
    prepareSocket(socket);
    readShared(socket, (chunk) => handler.onData(chunk));
  } else {
    socket.on('data', (chunk: Buffer) => handler.onData(chunk));
  }
  socket.resume();
}

/**
 * Node stops polling a socket after the peer's FIN, so it learns only from a failed write that the peer has gone altogether. That write may
 * never come. With TLS it may also never return, because Node loses the error when TLS writes a record of its own.
 */
function watchHalfClosed(socket: Socket): void {
  const closeIfReset = (): unknown => isReset(socket) && socket.destroy(new Error('connection reset by peer'));
  closeIfReset();
  // A socket that already has a timeout is about to be reset by its owner.
  if (socket.writableFinished || socket.timeout) return;
  socket.setTimeout(HALF_CLOSED_IDLE_MS).on('timeout', () => {
    closeIfReset();
    // An empty write sends nothing, and fails on a Unix socket whose peer has closed. It also starts the timeout again.
    if (socket.writable && socket.writableLength === 0) socket.write('');
  });
}

/** Replaces Node's defaults on a socket of the mesh. `attachSocket` does this, so only sockets that are read in another way need the call. */
export function prepareSocket(socket: Socket): void {
  if (socket instanceof TLSSocket) socket._final = shutDownBetweenReads;
  socket.setNoDelay(true);
  // Keep-alive detects peers that have vanished, and keeps idle connections in the tables of firewalls.
  socket.setKeepAlive(true, hasFixedProbes ? IDLE_MS_WITH_FIXED_PROBES : KEEP_ALIVE.idleMs, KEEP_ALIVE.intervalMs, KEEP_ALIVE.probes);
}

/**
 * Node's TLS shutdown discards records that have arrived but are not decrypted yet. Such records exist while the socket delivers a read, which
 * includes the ticks and promises that follow from it, so a half-close at that moment would silently lose the peer's next bytes.
 */
function shutDownBetweenReads(this: TLSSocket, done: (error?: Error | null) => void): void {
  setImmediate(() => TLSSocket.prototype._final.call(this, done));
}
