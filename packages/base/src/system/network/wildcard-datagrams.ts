import type { HostPort } from '../../host-port.ts';
import { lazyValue } from '../../memoised.ts';
import { type Libc, loadLibc, SOCK_CLOEXEC } from '../libc.ts';
import { watchReadable } from '../node-internals/watch-readable.ts';
import type { DatagramListener, DatagramPeer, DatagramSocket } from './datagram-socket.ts';
import { ADDRESS_BYTES, AF_INET, AF_INET6, decodeSocketAddress, encodeWildcardAddress, SOL_IP, SOL_IPV6 } from './socket-address.ts';

/** The constants of Linux. See ip(7), ipv6(7) and cmsg(3). */
const SOCK_DGRAM = 2;
const SOCK_NONBLOCK = 0x800;
const SOL_SOCKET = 1;
const SO_REUSEPORT = 15;
const IP_PKTINFO = 8;
const IPV6_V6ONLY = 26;
const IPV6_RECVPKTINFO = 49;
/** A route is the peer's address, followed at this offset by the control message that has the local address. */
const CONTROL_AT = 32;
/** The size of each family's control message, and the offset of the interface's index in it. */
const CONTROL = { ipv4: { bytes: 32, interfaceAt: 16 }, ipv6: { bytes: 40, interfaceAt: 32 } } as const;
const MAX_DATAGRAM_BYTES = 65_536;
/** Like libuv, the socket reads at most this many datagrams in one turn of the event loop. */
const BATCH = 32;

const loadCalls = lazyValue(() => loadLibc('Replies from the asked address'));

/**
 * Opens a UDP socket at `0.0.0.0` or `::` that learns the local address of each datagram, which Node's own sockets cannot. It sends only to
 * peers that have a `route`.
 * @returns undefined where the calls are not available. @throws the error of bind(2)
 */
export function openWildcardSocket(
  { host, port, isShared }: HostPort & { readonly isShared?: boolean },
  listener: DatagramListener,
): DatagramSocket | undefined {
  const libc = maybeLoadCalls();
  if (libc === undefined) return undefined;
  const isVersion4 = host !== '::';
  const socket = bind(libc, isVersion4 ? AF_INET : AF_INET6, port, isShared === true);
  const messages = new MessageBuffer(libc, socket, isVersion4);
  let isOpen = true;
  const close = watchReadable(socket, libc, () => {
    for (let count = 0; count < BATCH && isOpen; count++) if (!messages.receive(listener)) return;
  });
  if (close === undefined) {
    libc.close(socket);
    return undefined;
  }
  return {
    send: (message, peer, onFailed) => {
      if (!isOpen || !messages.send(message, peer)) onFailed?.();
    },
    close: async () => {
      isOpen = false;
      close();
    },
  };
}

function maybeLoadCalls(): Libc | undefined {
  try {
    // The structures are laid out for these 64-bit, little-endian processors.
    return process.arch === 'x64' || process.arch === 'arm64' ? loadCalls() : undefined;
  } catch {
    return undefined;
  }
}

function bind(libc: Libc, family: number, port: number, isShared: boolean): number {
  const socket = libc.socket(family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC);
  try {
    if (isShared) libc.setsockopt(socket, SOL_SOCKET, SO_REUSEPORT, 1);
    if (family === AF_INET) libc.setsockopt(socket, SOL_IP, IP_PKTINFO, 1);
    else {
      libc.setsockopt(socket, SOL_IPV6, IPV6_V6ONLY, 0);
      libc.setsockopt(socket, SOL_IPV6, IPV6_RECVPKTINFO, 1);
    }
    libc.bind(socket, encodeWildcardAddress(family, port));
    return socket;
  } catch (error) {
    libc.close(socket);
    throw error;
  }
}

/** A `struct msghdr` with the memory that it points to. Each buffer is a field, so that it lives as long as its pointer. */
class MessageBuffer {
  readonly #libc: Libc;
  readonly #socket: number;
  readonly #isVersion4: boolean;
  readonly #interfaceAt: number;
  readonly #route: Buffer;
  readonly #data = Buffer.from(new ArrayBuffer(MAX_DATAGRAM_BYTES));
  /** A `struct iovec`: the pointer to the data, and its length. */
  readonly #vector = new BigUint64Array(new ArrayBuffer(16));
  readonly #header = new BigUint64Array(new ArrayBuffer(56));
  /** The kernel overwrites the lengths in the header, so each call starts from this copy. */
  readonly #initialHeader: BigUint64Array;

  constructor(libc: Libc, socket: number, isVersion4: boolean) {
    const control = isVersion4 ? CONTROL.ipv4 : CONTROL.ipv6;
    this.#libc = libc;
    this.#socket = socket;
    this.#isVersion4 = isVersion4;
    this.#interfaceAt = CONTROL_AT + control.interfaceAt;
    this.#route = Buffer.from(new ArrayBuffer(CONTROL_AT + control.bytes));
    this.#vector[0] = libc.pointerTo(this.#data);
    const [route, vector] = [libc.pointerTo(this.#route), libc.pointerTo(this.#vector)];
    this.#initialHeader = BigUint64Array.of(route, BigInt(ADDRESS_BYTES), vector, 1n, route + BigInt(CONTROL_AT), BigInt(control.bytes));
  }

  /** Passes one datagram to the listener. @returns false when none is waiting */
  receive(listener: DatagramListener): boolean {
    const length = this.#libc.recvmsg(this.#socket, this.#headerFor(MAX_DATAGRAM_BYTES));
    if (length < 0) return false;
    // The routing table chooses the interface of the reply, which need not be the interface of the question.
    this.#route.writeUInt32LE(0, this.#interfaceAt);
    const { host: address, port } = decodeSocketAddress(this.#route, this.#isVersion4);
    listener.onMessage(Buffer.from(this.#data.subarray(0, length)), { address, port, route: this.#route.toString('latin1') });
    return true;
  }

  /** @returns whether the kernel has taken the datagram */
  send(message: Uint8Array, { route }: DatagramPeer): boolean {
    if (route?.length !== this.#route.length || message.length > MAX_DATAGRAM_BYTES) return false;
    this.#route.write(route, 'latin1');
    this.#data.set(message);
    return this.#libc.sendmsg(this.#socket, this.#headerFor(message.length)) >= 0;
  }

  #headerFor(dataBytes: number): BigUint64Array {
    this.#vector[1] = BigInt(dataBytes);
    this.#header.set(this.#initialHeader);
    return this.#header;
  }
}
