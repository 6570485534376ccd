import { lstatSync, rmSync } from 'node:fs';
import { link, rm } from 'node:fs/promises';
import type { Server } from 'node:net';
import { dirname, join } from 'node:path';
import type { Logger } from '@lictor/base';
import { isAbandonedSocket, listen, type ListenAddress } from '@lictor/traffic/internal';

// Node removes the file at which a Unix socket was bound when it closes the server, even while another process listens on that socket.
// These functions give the file a life of its own.

let stagedCount = 0;

/**
 * Binds the socket under a temporary name and links it to its path, so that closing the server leaves the path in place.
 * @returns false when that fails, as for a path in use or a file system without hard links. The server does not listen then
 */
export async function listenAtLink(server: Server, address: ListenAddress, path: string, logger: Logger): Promise<boolean> {
  const staged = join(dirname(path), `.${process.pid.toString(36)}-${(stagedCount++).toString(36)}`);
  try {
    if (await isAbandonedSocket(path)) await rm(path);
    await listen(server, { ...address, socketPath: staged }, logger);
    await link(staged, path);
    await rm(staged);
    return true;
  } catch {
    if (server.listening) await new Promise((resolve) => server.close(resolve));
    return false;
  }
}

/** Returns a function that removes the file which is now at the path, unless another one has taken its place by then. */
export function removerOf(path: string): () => void {
  const inodeNow = (): number | undefined => lstatSync(path, { throwIfNoEntry: false })?.ino;
  const inode = inodeNow();
  return () => {
    try {
      if (inodeNow() === inode) rmSync(path, { force: true });
    } catch {
      // A file that stays has no listener, so the next proxy replaces it.
    }
  };
}
