import { createSocket, type RemoteInfo, type Socket, type SocketOptions } from 'node:dgram';
import { lookup } from 'node:dns';
import { isIP } from 'node:net';

/** The most questions that one thread answers at a time. Further ones are dropped, as by a full socket buffer. */
export const MAX_PENDING = 4096;

export type UdpPeer = Pick<RemoteInfo, 'address' | 'port'>;

export interface UdpAddress {
  readonly host: string;
  readonly port: number;
  /** True when several sockets are bound to the address, and the kernel spreads the clients over them. */
  readonly isShared: boolean;
}

export interface UdpListener {
  onMessage(message: Buffer, peer: UdpPeer): void;
  onError(error: Error): void;
}

/** Node looks up the address of every datagram that it sends, and by default waits for the next tick even when it is an IP address. */
const lookUpAtOnce: SocketOptions['lookup'] = (host, options, done) => {
  const family = isIP(host);
  if (family === 0) lookup(host, options, done);
  else done(null, host, family);
};

/** Opens a socket for DNS over UDP. @throws the error of bind(2) */
export function openUdp({ host, port, isShared }: UdpAddress, listener: UdpListener): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = createSocket({ type: isIP(host) === 6 ? 'udp6' : 'udp4', lookup: lookUpAtOnce, reusePort: isShared });
    const onBindError = (error: Error): void => void socket.close(() => reject(error));
    socket.once('error', onBindError);
    socket.bind(port, host, () => {
      socket.off('error', onBindError);
      socket.on('error', (error) => listener.onError(error));
      socket.on('message', (message, peer) => {
        // Nothing can be sent to port 0, and `send` would throw.
        if (peer.port !== 0) listener.onMessage(message, peer);
      });
      resolve(socket);
    });
  });
}
