import { endianness } from 'node:os';
import { lazyValue } from '../memoised.ts';
import { errorCodeOf } from '../unknown.ts';
import { loadLibc } from './libc.ts';

/** The socket constants of Linux, which are the same on all processors that Node is built for. */
const AF_UNIX = 1;
const SOCK_DGRAM_CLOEXEC = 0o2000002;
const DONTWAIT_NOSIGNAL = 0x4040;
/** The length of `sun_path`, less the byte that ends a path. */
export const MAX_SOCKET_NAME_BYTES = 107;

const libc = lazyValue(() => loadLibc('Unix datagram sockets'));

/** The sending end of a Unix datagram socket, for which Node has no API. None of its calls waits. */
export class UnixDatagramSocket {
  #descriptor: number | undefined;

  /**
   * @param name a path, or `@name` for an abstract socket
   * @throws Error when this system or this Node cannot send such datagrams, or with the `code` of connect(2) when nothing listens
   */
  constructor(name: string) {
    const address = socketAddress(name);
    this.#descriptor = libc().socket(AF_UNIX, SOCK_DGRAM_CLOEXEC);
    try {
      libc().connect(this.#descriptor, address);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** @returns false when the receiver's queue is full, and nothing was sent @throws Error when the receiver has gone */
  trySend(message: Uint8Array): boolean {
    if (this.#descriptor === undefined) throw new Error('the socket is closed');
    try {
      libc().send(this.#descriptor, message, DONTWAIT_NOSIGNAL);
      return true;
    } catch (error) {
      if (errorCodeOf(error) === 'EAGAIN') return false;
      throw error;
    }
  }

  close(): void {
    // The number of a closed descriptor soon belongs to another file, so it is never used again.
    if (this.#descriptor !== undefined) libc().close(this.#descriptor);
    this.#descriptor = undefined;
  }
}

/** Encodes a `struct sockaddr_un`. An abstract name begins with a zero byte, and ends where the address does. */
function socketAddress(name: string): Buffer {
  if (Buffer.byteLength(name) > MAX_SOCKET_NAME_BYTES) throw new Error(`the name of a socket may have ${MAX_SOCKET_NAME_BYTES} bytes`);
  const family = Buffer.alloc(2);
  if (endianness() === 'LE') family.writeUInt16LE(AF_UNIX);
  else family.writeUInt16BE(AF_UNIX);
  return Buffer.concat([family, Buffer.from(name.startsWith('@') ? `\0${name.slice(1)}` : `${name}\0`)]);
}
