import { lstatSync, rmSync } from 'node:fs';
import { link, rm } from 'node:fs/promises';
import type { Server } from 'node:net';
import { dirname, join } from 'node:path';
import { joinHostPort, type Logger } from '@lictor/base';
import { listenerHandleOf } from '@lictor/base/system';
import { isAbandonedSocket, listen, type ListenAddress, listenOnHandle } from '@lictor/traffic/internal';
import type { ListeningSockets } from './listening-sockets.ts';

let stagedCount = 0;

/** Asks the predecessor for the handle of a listening socket. The result is undefined when it has none under this key. */
export type TakeSocket = (key: string) => Promise<object | undefined>;

/**
 * The listening sockets of a process that can take them from a predecessor and give them to a successor. Both processes then hold the same
 * socket with its one queue, so a connection is accepted by one of them however the two overlap.
 *
 * A socket's key names its proxy as well as its address. When two proxies want one address, it stays with the one that has it.
 */
export class HandoverSockets {
  readonly #servers = new Map<string, Server>();
  #take: TakeSocket | undefined;
  #isReplaced = false;

  /** @param take Given while a predecessor runs */
  constructor(take?: TakeSocket) {
    this.#take = take;
  }

  socketsOf(proxyId: string): ListeningSockets {
    return { listen: (server, address, logger) => this.#listen(proxyId, server, address, logger), isShared: () => this.isShared };
  }

  get isShared(): boolean {
    return this.#take !== undefined || this.#isReplaced;
  }

  /**
   * Returns the handle to send to a successor. The bare handle is sent, because Node would let a received `Server` accept connections before
   * its proxy has it.
   */
  handleOf(key: string): object | undefined {
    const server = this.#servers.get(key);
    return server?.listening === true ? listenerHandleOf(server) : undefined;
  }

  /** The predecessor has stopped accepting connections, or has ended. */
  predecessorHasLeft(): void {
    this.#take = undefined;
  }

  /** A successor serves the sockets from now on. */
  replaced(): void {
    this.#isReplaced = true;
  }

  async #listen(proxyId: string, server: Server, address: ListenAddress, logger: Logger): Promise<void> {
    const { host, port, socketPath = '' } = address;
    // The system picks a new port for each listener with port 0, so these have no address by which a successor could ask.
    if (socketPath === '' && port === 0) return listen(server, address, logger);
    const key = JSON.stringify([proxyId, socketPath || joinHostPort(host, port)]);
    const hasFile = socketPath !== '' && !socketPath.startsWith('@');
    const handle = await this.#take?.(key);
    if (handle !== undefined) await listenOnHandle(server, handle, logger);
    else if (!hasFile) await listen(server, address, logger);
    // The usual way gives the usual error. If it succeeds, the socket's file ends with this server, so the socket is not offered.
    else if (!(await listenAtLink(server, address, socketPath, logger))) return listen(server, address, logger);
    const removeFile = hasFile ? removerOf(socketPath) : undefined;
    this.#servers.set(key, server);
    server.once('close', () => {
      if (this.#servers.get(key) === server) this.#servers.delete(key);
      if (!this.isShared) removeFile?.();
    });
  }
}

/**
 * Binds the socket under a temporary name and links it to its path, so that closing the server leaves the path in place. Node removes the
 * file at which a Unix socket was bound when it closes the server, even while another process listens on that socket.
 * @returns false when that fails, as for a path in use or a file system without hard links. The server does not listen then
 */
async function listenAtLink(server: Server, address: ListenAddress, path: string, logger: Logger): Promise<boolean> {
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
function removerOf(path: string): () => void {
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
