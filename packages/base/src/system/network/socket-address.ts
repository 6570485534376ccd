import { SocketAddress } from 'node:net';
import type { HostPort } from '../../host-port.ts';

/** The constants of Linux. */
export const AF_INET = 2;
export const AF_INET6 = 10;
export const SOL_IP = 0;
export const SOL_IPV6 = 41;
/** The size of a `struct sockaddr_in6`, and the offsets in it and in a `struct sockaddr_in`. */
export const ADDRESS_BYTES = 28;
const PORT_AT = 2;
const IPV4_AT = 4;
const IPV6_AT = 8;
const MAPPED_PREFIX = '00000000000000000000ffff';
const MAPPED_IPV4_AT = IPV6_AT + MAPPED_PREFIX.length / 2;

/** Reads a socket address of Linux. A mapped IPv4 address becomes a plain one. */
export function decodeSocketAddress(address: Buffer, isVersion4: boolean): HostPort {
  const port = address.readUInt16BE(PORT_AT);
  if (isVersion4 || address.toString('hex', IPV6_AT, MAPPED_IPV4_AT) === MAPPED_PREFIX) {
    const at = isVersion4 ? IPV4_AT : MAPPED_IPV4_AT;
    return { host: address.subarray(at, at + 4).join('.'), port };
  }
  const groups = Array.from({ length: 8 }, (_, index) => address.readUInt16BE(IPV6_AT + 2 * index).toString(16));
  return { host: new SocketAddress({ address: groups.join(':'), family: 'ipv6' }).address, port };
}

export function encodeWildcardAddress(family: number, port: number): Buffer {
  const address = Buffer.alloc(ADDRESS_BYTES);
  address.writeUInt16LE(family);
  address.writeUInt16BE(port, PORT_AT);
  return address;
}
