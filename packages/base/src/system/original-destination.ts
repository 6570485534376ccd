import { isIPv4, type Socket } from 'node:net';
import { type HostPort, plainIp } from '../host-port.ts';
import { lazyValue } from '../memoised.ts';
import { loadLibc } from './libc.ts';
import { ADDRESS_BYTES, decodeSocketAddress, SOL_IP, SOL_IPV6 } from './network/socket-address.ts';
import { descriptorOf } from './node-internals/handles.ts';

/** The address that a client has dialled. */
export type OriginalDestination = HostPort;

/** Returns undefined for a connection that the firewall does not track, and for one that has closed. */
export type ReadOriginalDestination = (socket: Socket) => OriginalDestination | undefined;

/** This option of Linux has the same number at both levels. */
const SO_ORIGINAL_DST = 80;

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
    const isVersion4 = isIPv4(plainIp(socket.localAddress ?? ''));
    try {
      calls.getsockopt(descriptorOf(socket), isVersion4 ? SOL_IP : SOL_IPV6, SO_ORIGINAL_DST, address);
    } catch {
      return undefined;
    }
    return decodeSocketAddress(address, isVersion4);
  };
}
