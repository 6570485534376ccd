import * as net from 'node:net';
import type { HostPort } from '../../host-port.ts';
import { showPlainAddresses } from '../node-internals/plain-addresses.ts';

/** A TCP address, the path of a Unix socket, or a socket that another process has bound and sent. */
export type ListenTarget = HostPort | { readonly path: string } | { readonly handle: object };

/**
 * The connections that may wait to be accepted. The system lowers this to its own limit (`net.core.somaxconn`). A connection that does not fit
 * is tried again only after a second, and Node's default of 511 is too small when many callers connect at once.
 */
const LISTEN_BACKLOG = 65_535;

/**
 * Makes a server listen, which then emits `listening` or `error`. As in Go, `0.0.0.0` includes IPv6, and IPv4 clients have plain addresses.
 * It stands for IPv4 alone on a machine without IPv6, and when another socket has the port at an IPv6 address.
 */
export function startListening<Server extends net.Server>(server: Server, target: ListenTarget): Server {
  server.off('listening', onListening).once('listening', onListening);
  return server.listen('port' in target ? bindTcp(target) : target, LISTEN_BACKLOG);
}

function onListening(this: net.Server): void {
  const bound = this.address();
  if (typeof bound === 'object' && bound?.address === '::') this.prependListener('connection', showPlainAddresses);
}

/**
 * Given a host, `listen` resolves it and tests the result with a pattern for IPv6, whose compilation takes 3 % of an agent's start. A socket
 * that is bound already needs neither.
 */
function bindTcp({ host, port }: HostPort): net.BoundSocket | net.ListenOptions {
  const isAny = host === '0.0.0.0' || host === '';
  // Node 24 lacks the class. Without a host, it listens on both families.
  if (typeof net.BoundSocket !== 'function') return isAny ? { port } : { host, port };
  try {
    return new net.BoundSocket({ host: isAny ? '::' : host, port });
  } catch {
    // The class takes no host names. For an address that cannot be bound, `listen` reports its usual error.
    return { host, port };
  }
}
