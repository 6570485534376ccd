import type { Socket } from 'node:net';

/** Resolves when the sockets that are in the set now have closed. */
export async function allClosed(sockets: ReadonlySet<Socket>): Promise<void> {
  await Promise.all(sockets.values().map((socket) => new Promise((resolve) => socket.once('close', resolve))));
}
