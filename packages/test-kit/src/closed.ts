import type { Socket } from 'node:net';

/** Resolves when a socket is closed, even by a reset, on which `once` of `node:events` would throw. */
export async function closed(socket: Socket): Promise<void> {
  socket.on('error', () => undefined);
  if (!socket.closed) await new Promise<void>((resolve) => socket.once('close', () => resolve()));
}
