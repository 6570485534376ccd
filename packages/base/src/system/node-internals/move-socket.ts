import { Socket, type SocketConstructorOpts } from 'node:net';
import type { Transferable } from 'node:worker_threads';
import { findSymbol, type ReadHandle, reportMissing } from './handles.ts';
import { showPlainAddresses } from './plain-addresses.ts';

declare const detached: unique symbol;
/** A TCP connection on its way to another thread. A message that contains it must also name it in its transfer list. */
export type DetachedSocket = Transferable & { readonly [detached]: true };

/** The undocumented part of a socket that holds its descriptor. The tests of this file fail when Node changes it. */
interface WithHandle {
  _handle: (DetachedSocket & ReadHandle) | null;
}

/** True when this Node can move a TCP connection to another thread. */
export function canMoveSockets(): boolean {
  if (process.platform === 'win32') return false;
  return (findSymbol(Socket.prototype, 'messaging_transfer_symbol') ?? reportMissing('messaging_transfer_symbol')) !== undefined;
}

/** True for an open TCP connection without TLS that has nothing left to write, and whose peer has not ended it. */
export function isMovable(socket: Socket): boolean {
  const isOpen = socket.readyState === 'open' && !socket.destroyed && !socket.readableEnded;
  return isOpen && socket.writableLength === 0 && socket.remoteAddress !== undefined && !('encrypted' in socket);
}

/**
 * Takes the connection out of a movable socket. Bytes that the socket has read stay with it. Node's own transfer refuses a socket that was
 * ever used, and closes it. Here the socket stays behind, silent and open: its server and the listeners for its `close` go on counting it
 * until the caller destroys it.
 */
export function detachSocket(socket: Socket): DetachedSocket {
  const inner = socket as unknown as WithHandle;
  const handle = inner._handle;
  if (handle === null) throw new Error('the socket has no connection');
  socket.setTimeout(0);
  handle.reading = false;
  handle.readStop();
  inner._handle = null;
  return handle;
}

/** Makes a socket for a connection that has arrived from another thread. It reads nothing before it is resumed. */
export function attachSocket(connection: DetachedSocket, { allowHalfOpen = true } = {}): Socket {
  const options = { handle: connection, allowHalfOpen, pauseOnCreate: true, readable: true, writable: true };
  const socket = new Socket(options as unknown as SocketConstructorOpts);
  showPlainAddresses(socket);
  return socket;
}
