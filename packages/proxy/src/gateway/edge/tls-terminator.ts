import { constants, X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket, type TlsOptions } from 'node:tls';
import { messageOf } from '@lictor/traffic';
import type { RateLimitedLog } from '../../observe/rate-limited-log.ts';
import type { KeyPair } from './certificate-files.ts';

/**
 * Performs handshakes with one certificate. Node's `SNICallback` would leave the default certificate in place when its key is of another type,
 * so each certificate has a server of its own, which is made for its first client.
 */
export class TlsTerminator {
  readonly #pair: KeyPair;
  readonly #options: TlsOptions;
  readonly #log: RateLimitedLog;
  /** By their addresses, because TLS events name the TLS socket and not the TCP one. */
  readonly #handshakes = new Map<string, (socket: TLSSocket) => void>();
  #server: Server | undefined;
  #certificate: X509Certificate | undefined;

  constructor(pair: KeyPair, options: TlsOptions, log: RateLimitedLog) {
    this.#pair = pair;
    this.#options = options;
    this.#log = log;
  }

  /** Whether the certificate is valid for a name that a client has sent. */
  covers(name: string): boolean {
    this.#certificate ??= new X509Certificate(this.#pair.Certificate);
    return /^[\w.-]+$/.test(name) && this.#certificate.checkHost(name) !== undefined;
  }

  /** Calls back with a paused socket, or closes the connection. */
  accept(socket: Socket, onSecure: (socket: TLSSocket) => void): void {
    const key = addressesOf(socket);
    this.#handshakes.set(key, onSecure);
    socket.once('close', () => this.#handshakes.delete(key));
    // A client that closes its half during the handshake has gone.
    socket.allowHalfOpen = false;
    try {
      (this.#server ??= this.#createServer()).emit('connection', socket);
    } catch (error) {
      this.#failed(error, socket);
    }
  }

  #createServer(): Server {
    const { Certificate: cert, PrivateKey: key } = this.#pair;
    const server = createServer({ secureOptions: constants.SSL_OP_NO_RENEGOTIATION, ...this.#options, cert, key });
    server.on('tlsClientError', (error, socket) => this.#failed(error, socket));
    return server.on('secureConnection', (socket) => {
      const onSecure = this.#handshakes.get(addressesOf(socket));
      socket.allowHalfOpen = true;
      socket.on('error', () => socket.destroy());
      if (onSecure === undefined) socket.destroy();
      else onSecure(socket.pause());
    });
  }

  #failed(error: unknown, socket: Socket): void {
    this.#log.error('TLS handshake failed', { error: messageOf(error), from: socket.remoteAddress });
    socket.destroy();
  }
}

function addressesOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}
