import { connect, type Socket } from 'node:net';
import { connect as connectTls, type ConnectionOptions } from 'node:tls';
import { type Clock, joinHostPort } from '@lictor/base';
import { lookupHost } from '@lictor/base/system';
import { setIoTimer } from '../relay/io-timer.ts';
import type { CancelDial } from './dial-cluster.ts';

export interface ApplicationAddress {
  readonly host: string;
  readonly port: number;
  /** Path of a Unix socket, which replaces host and port. */
  readonly path?: string;
  /** The options for connecting over TLS, which only gateways set. */
  readonly tls?: ConnectionOptions | undefined;
}

export type DialDone = (error: Error | undefined, socket: Socket | undefined) => void;

/**
 * Connects to an application or a gateway's target, in clear text unless `tls` is set, which is why a sidecar's application should listen
 * on loopback. Calls back once, with an error or a paused socket that allows half-closes.
 */
export function dialApplication(address: ApplicationAddress, timeoutMs: number, clock: Clock, done: DialDone): CancelDial {
  const place = address.path === undefined ? { host: address.host, port: address.port, lookup: lookupHost } : { path: address.path };
  const options = { ...place, allowHalfOpen: true, noDelay: true };
  const socket: Socket = address.tls === undefined ? connect(options) : connectTls({ ...address.tls, ...options }).setNoDelay();
  let settled = false;
  const settle = (error: Error | undefined): void => {
    if (settled) return;
    settled = true;
    timer.cancel();
    if (error !== undefined) socket.destroy();
    done(error, error === undefined ? socket : undefined);
  };
  const timer = setIoTimer(clock, timeoutMs, () => settle(new Error(`dial ${formatAddress(address)}: i/o timeout`)));
  socket.on('error', (error) => settle(error));
  socket.once(address.tls === undefined ? 'connect' : 'secureConnect', () => settle(undefined));
  return () => {
    if (settled) return;
    settled = true;
    timer.cancel();
    socket.destroy();
  };
}

export function formatAddress(address: ApplicationAddress): string {
  if (address.path !== undefined) return address.path;
  return joinHostPort(address.host, address.port);
}
