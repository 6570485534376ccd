import type { Socket } from 'node:net';

/** Resolves when the sockets that are open now have closed. */
export async function allClosed(sockets: Iterable<Socket>): Promise<void> {
  await Promise.all([...sockets].map((socket) => new Promise((resolve) => socket.once('close', resolve))));
}
