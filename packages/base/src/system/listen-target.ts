import * as net from 'node:net';
import type { HostPort } from '../host-port.ts';

/**
 * The connections that may wait to be accepted. The system lowers this to its own limit (`net.core.somaxconn`). A connection that does not fit
 * is tried again only after a second, and Node's default of 511 is too small when many callers connect at once.
 */
export const LISTEN_BACKLOG = 65_535;

/**
 * Returns the argument for `server.listen`, which must follow at once. Given a host, `listen` resolves it and tests the result with a
 * pattern for IPv6, whose compilation takes 3 % of an agent's start. A socket that is bound already needs neither.
 */
export function listenTarget({ host, port }: HostPort): net.BoundSocket | net.ListenOptions {
  try {
    return new net.BoundSocket({ host, port });
  } catch {
    // Node 24 lacks the class, and it takes no host names. For an address that cannot be bound, `listen` reports its usual error.
    return { host, port };
  }
}
