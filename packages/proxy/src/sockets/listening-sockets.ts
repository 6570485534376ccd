import type { Server, Socket } from 'node:net';
import type { Logger } from '@lictor/base';
import { listen, type ListenAddress } from '@lictor/traffic/internal';

export interface ListenerAddress extends ListenAddress {
  /** Tells apart the listeners of one proxy that want the same address, of which only one has it. */
  readonly purpose?: string;
}

/** Opens the listening sockets of one proxy. */
export interface ListeningSockets {
  /** Resolves when the server accepts connections. @throws the error of listen(2) */
  listen(server: Server, address: ListenerAddress, logger: Logger): Promise<void>;
  /** Whether another process accepts connections on the same sockets, as a predecessor and its successor do during a handover. */
  isShared(): boolean;
  /**
   * Offers a connection that has just been accepted to the same listener in another thread.
   * @returns whether that serves it. The socket is then silent, and closes when the connection has
   */
  moveAccepted?(address: ListenerAddress, socket: Socket): boolean;
  /** Does the same with a connection that has been used, and has nothing under way. */
  moveIdle?(address: ListenerAddress, socket: Socket): boolean;
}

/** The sockets of a proxy that takes no part in handovers. */
export const OWN_SOCKETS: ListeningSockets = { listen, isShared: () => false };

/** Names a listener in the same way in all threads. */
export function listenerKey({ purpose, host, port }: ListenerAddress): string {
  return `${purpose} ${host} ${port}`;
}

/** Resolves when the sockets that are open now have closed. */
export async function allClosed(sockets: Iterable<Socket>): Promise<void> {
  await Promise.all([...sockets].map((socket) => new Promise((resolve) => socket.once('close', resolve))));
}
