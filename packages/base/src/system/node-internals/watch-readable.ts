import { Socket } from 'node:net';
import { type Libc, SOCK_CLOEXEC } from '../libc.ts';
import { handleWith } from './handles.ts';

const AF_UNIX = 1;
const SOCK_STREAM = 1;
/** The type of a handle that is a connection. */
const CONNECTION = 0;
const NO_ROOM = Buffer.alloc(0);

/**
 * Calls back in each turn of the event loop in which a descriptor has input, and leaves the reading to the callback. Node has no API for
 * this, but a stream of libuv whose buffer is empty reports UV_ENOBUFS instead of reading (https://docs.libuv.org/en/v1.x/handle.html).
 * @returns the function that closes the descriptor, or undefined when it cannot be watched
 */
export function watchReadable(descriptor: number, libc: Libc, onReadable: () => void): (() => void) | undefined {
  // Node gives out the class of its stream handles only through a socket.
  const sample = new Socket({ fd: libc.socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC), readable: false, writable: false });
  const StreamHandle = handleWith(sample, 'useUserBuffer')?.constructor;
  sample.destroy();
  const handle = StreamHandle && new StreamHandle(CONNECTION);
  if (handle?.open(descriptor) !== 0) {
    handle?.close();
    return undefined;
  }
  // Node would take a result of the callback for the next buffer.
  handle.onread = () => {
    onReadable();
  };
  handle.useUserBuffer(NO_ROOM);
  handle.readStart();
  return () => handle.close();
}
