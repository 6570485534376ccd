import { createSocket, type SocketOptions } from 'node:dgram';
import { once } from 'node:events';
import { isIP, isIPv4 } from 'node:net';
import { type HostPort, plainIp } from '../../host-port.ts';
import type { DatagramListener, DatagramSocket } from './datagram-socket.ts';
import { preferIpv4, resolveHost } from './resolve.ts';
import { openWildcardSocket } from './wildcard-datagrams.ts';

export interface DatagramOptions extends HostPort {
  /** True when several sockets are bound to the address, and the kernel spreads the clients over them. Default: false. */
  readonly isShared?: boolean;
  /** Default: the system's size. */
  readonly receiveBufferBytes?: number;
}

/** Opens a UDP socket. As with `startListening`, `0.0.0.0` includes IPv6, and IPv4 peers have plain addresses. @throws the error of bind(2) */
export function openDatagrams(options: DatagramOptions, listener: DatagramListener): Promise<DatagramSocket> {
  return bindBothFamilies(options.host, (host) => openNodeSocket({ ...options, host }, listener));
}

/**
 * Like `openDatagrams`, for a server that only replies. Each reply leaves from the address that the client has asked, because clients drop
 * any other (RFC 2181, section 4.1). At a wildcard address this needs Linux and `node:ffi`. Elsewhere the routing table chooses the source.
 */
export function openReplySocket(options: Omit<DatagramOptions, 'receiveBufferBytes'>, listener: DatagramListener): Promise<DatagramSocket> {
  return bindBothFamilies(options.host, async (host) => {
    const wildcard = host === '0.0.0.0' || host === '::' ? openWildcardSocket({ ...options, host }, listener) : undefined;
    return wildcard ?? openNodeSocket({ ...options, host }, listener);
  });
}

async function bindBothFamilies(host: string, bind: (address: string) => Promise<DatagramSocket>): Promise<DatagramSocket> {
  return host === '0.0.0.0' || host === '' ? bind('::').catch(() => bind('0.0.0.0')) : bind(preferIpv4(await resolveHost(host)));
}

/** Node looks up the address of every datagram that it sends, and by default waits for the next tick even when it is an IP address. */
const lookup: SocketOptions['lookup'] = (host, _options, done) => done(null, host, isIP(host));

async function openNodeSocket(options: DatagramOptions, listener: DatagramListener): Promise<DatagramSocket> {
  const { host, port, isShared: reusePort = false, receiveBufferBytes: recvBufferSize } = options;
  const type = isIPv4(host) ? 'udp4' : 'udp6';
  const socket = createSocket({ type, lookup, reusePort, recvBufferSize });
  try {
    const listening = once(socket, 'listening');
    socket.bind({ port, address: host, exclusive: true });
    await listening;
  } catch (error) {
    socket.close();
    throw error;
  }
  socket.on('error', (error) => listener.onError(error));
  socket.on('message', (message, peer) => {
    // Nothing can be sent to port 0, and `send` would throw.
    if (peer.port !== 0) listener.onMessage(message, { address: plainIp(peer.address), port: peer.port });
  });
  return {
    send: (message, { address, port: to }, onFailed) => {
      const onSent = onFailed && ((error: Error | null) => void (error !== null && onFailed()));
      socket.send(message, to, type === 'udp6' && isIPv4(address) ? `::ffff:${address}` : address, onSent);
    },
    close: () => socket[Symbol.asyncDispose](),
  };
}
