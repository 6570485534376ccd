import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { readShared } from '../relay/shared-read.ts';

const TCP_KEEP_ALIVE_MS = 30_000;

export interface SocketHandler {
  /** The chunk is valid only during the call. */
  onData(chunk: Buffer): void;
  /** Called when the peer has half-closed the connection. */
  onFinish(): void;
  /** Called when the socket has failed or closed, which can be twice for one socket. */
  close(reason: string): void;
}

/** Begins to read from a paused socket. The handler is never called synchronously. */
export function attachSocket(socket: Duplex, handler: SocketHandler): void {
  socket.allowHalfOpen = true;
  socket.on('error', (error) => handler.close(error.message));
  if (socket.destroyed) {
    process.nextTick(() => handler.close('connection closed'));
    return;
  }
  socket.on('close', () => handler.close('connection closed'));
  if (socket.readableEnded) process.nextTick(() => handler.onFinish());
  else socket.on('end', () => handler.onFinish());
  if (socket instanceof Socket) {
    socket.setNoDelay(true).setKeepAlive(true, TCP_KEEP_ALIVE_MS);
    readShared(socket, (chunk) => handler.onData(chunk));
  } else {
    socket.on('data', (chunk: Buffer) => handler.onData(chunk));
  }
  socket.resume();
}

/**
 * Closes a socket abruptly, so that the peer does not mistake a truncated body for a complete one. Node can send a reset only on plain TCP
 * that is still open for writing.
 */
export function resetSocket(socket: Duplex): void {
  const isPlainTcp = socket instanceof Socket && !(socket instanceof TLSSocket) && socket.remotePort !== undefined;
  if (isPlainTcp && socket.writable) socket.resetAndDestroy();
  else socket.destroy();
}
