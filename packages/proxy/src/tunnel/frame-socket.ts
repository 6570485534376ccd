import type { Socket } from 'node:net';
import { readShared } from '@lictor/traffic/internal';

const KEEP_ALIVE_MS = 30_000;

export interface SocketReader {
  /** The chunk is valid only until the handler returns. */
  onChunk(chunk: Buffer): void;
  /** The peer has half-closed the connection. */
  onEnd(): void;
  onClose(error: Error | undefined): void;
}

/** Prepares the socket of a tunnel or a lane, and passes its events to the reader. */
export function readFrames(socket: Socket, reader: SocketReader): void {
  let failure: Error | undefined;
  socket.setNoDelay(true);
  socket.setKeepAlive(true, KEEP_ALIVE_MS);
  socket.on('error', (error) => {
    failure ??= error;
  });
  readShared(socket, (chunk) => reader.onChunk(chunk));
  socket.on('end', () => reader.onEnd());
  socket.on('close', () => reader.onClose(failure));
}
