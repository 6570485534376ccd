import { isIPv4, type Socket, SocketAddress } from 'node:net';
import type { HostPort } from '../host-port.ts';
import { lazyValue } from '../memoised.ts';
import { loadLibc } from './libc.ts';
import { descriptorOf } from './node-internals/handles.ts';

/** The address that a client has dialled. */
export type OriginalDestination = HostPort;

/** Returns undefined for a connection that the firewall does not track, and for one that has closed. */
export type ReadOriginalDestination = (socket: Socket) => OriginalDestination | undefined;

/** The constants of Linux. `SO_ORIGINAL_DST` has the same number at both levels. */
const SOL_IP = 0;
const SOL_IPV6 = 41;
const SO_ORIGINAL_DST = 80;
/** The size of a `struct sockaddr_in6`, and the offsets in it and in a `struct sockaddr_in`. */
const ADDRESS_BYTES = 28;
const PORT_AT = 2;
const IPV4_AT = 4;
const IPV6_AT = 8;

const libc = lazyValue(() => loadLibc('Redirected connections'));

/**
 * Returns the function that asks the firewall where an accepted connection was meant to go before it was redirected.
 * @throws Error on another system than Linux, and with a Node that has no `node:ffi`
 */
export function loadOriginalDestination(): ReadOriginalDestination {
  const calls = libc();
  const address = Buffer.from(new ArrayBuffer(ADDRESS_BYTES));
  return (socket) => {
    // A socket for both families carries IPv4 under a mapped address, and the firewall tracks that connection as IPv4.
    const isVersion4 = isIPv4(socket.localAddress?.replace(/^::ffff:/, '') ?? '');
    try {
      calls.getsockopt(descriptorOf(socket), isVersion4 ? SOL_IP : SOL_IPV6, SO_ORIGINAL_DST, address);
    } catch {
      return undefined;
    }
    return { host: isVersion4 ? address.subarray(IPV4_AT, IPV4_AT + 4).join('.') : ipv6Of(address), port: address.readUInt16BE(PORT_AT) };
  };
}

function ipv6Of(address: Buffer): string {
  const groups = Array.from({ length: 8 }, (_, index) => address.readUInt16BE(IPV6_AT + 2 * index).toString(16));
  return new SocketAddress({ address: groups.join(':'), family: 'ipv6' }).address;
}
