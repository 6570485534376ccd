import type { Server, Socket } from 'node:net';
import { takesReservedDescriptor } from '@lictor/base/system';

const BODY = 'Your IP is issuing too many concurrent connections, please rate limit your calls\n';
const REFUSAL =
  'HTTP/1.1 429 Too Many Requests\r\nContent-Type: text/plain; charset=utf-8\r\nX-Content-Type-Options: nosniff\r\n' +
  `Content-Length: ${BODY.length}\r\nRetry-After: 1\r\nConnection: close\r\n\r\n${BODY}`;
/** When descriptors run short, an address with more connections than these is refused, so that the last ones go to other callers. */
const FEW_CONNECTIONS = 8;

/**
 * Limits connections per client address before anything is read from them (CVE-2020-7219). Unix sockets have no address and no limit.
 * `limit` is read for each connection, because a reload can change it; 0 is no limit.
 */
export class ConnectionCap {
  readonly #counts = new Map<string, number>();
  readonly #limit: () => number;

  constructor(limit: () => number) {
    this.#limit = limit;
  }

  /** Counts from the `connection` event, which precedes a TLS handshake. */
  watch(server: Server): void {
    server.on('connection', (socket: Socket) => this.#admit(socket));
  }

  #admit(socket: Socket): void {
    const address = socket.remoteAddress;
    const limit = this.#limit();
    if (address === undefined) return;
    const count = (this.#counts.get(address) ?? 0) + 1;
    this.#counts.set(address, count);
    socket.once('close', () => this.#release(address));
    const isShort = count > FEW_CONNECTIONS && takesReservedDescriptor(socket, 2);
    if (!isShort && (limit <= 0 || count <= limit)) return;
    socket.on('error', () => socket.destroy());
    socket.end(REFUSAL, () => socket.destroy());
  }

  #release(address: string): void {
    const count = (this.#counts.get(address) ?? 1) - 1;
    if (count > 0) this.#counts.set(address, count);
    else this.#counts.delete(address);
  }
}
