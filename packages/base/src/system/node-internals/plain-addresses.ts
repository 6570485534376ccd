import type { Socket } from 'node:net';
import { plainIp } from '../../host-port.ts';
import { type Handle, type HandleAddress, handleWith } from './handles.ts';

const METHODS = { getpeername: unmapping('getpeername'), getsockname: unmapping('getsockname') };

/**
 * Makes an accepted socket report `10.0.0.1` instead of `::ffff:10.0.0.1`, as Go does. The change is made at the handle, so that it also
 * holds for the TLS socket and the gRPC calls on top of it, and so for every limit, rule, log line and forwarded header.
 */
export function showPlainAddresses(socket: Socket): void {
  const handle = handleWith(socket, 'getpeername');
  if (handle !== undefined) Object.assign(handle, METHODS);
}

function unmapping(method: 'getpeername' | 'getsockname') {
  return function (this: Handle, result: HandleAddress): number {
    const status = (Object.getPrototypeOf(this) as Handle)[method].call(this, result);
    const address = result.address && plainIp(result.address);
    if (address !== result.address) Object.assign(result, { address, family: 'IPv4' });
    return status;
  };
}
