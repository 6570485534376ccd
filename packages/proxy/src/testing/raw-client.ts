import { once } from 'node:events';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import type { IssuedCert } from '@lictor/protocol/internal';
import { closed } from '@lictor/test-kit';

export interface RawOptions extends ConnectionOptions {
  readonly allowHalfOpen?: boolean;
}

/**
 * Connects as another vendor's proxy does: without ALPN unless it is given, and one stream per connection. It verifies no server
 * certificate. Resolves when the client side has finished the handshake.
 */
export async function rawClient(port: number, leaf: IssuedCert | undefined, options: RawOptions = {}): Promise<TLSSocket> {
  const all: RawOptions = {
    host: '127.0.0.1',
    port,
    rejectUnauthorized: false,
    ...(leaf !== undefined && { cert: leaf.CertPEM, key: leaf.PrivateKeyPEM ?? '' }),
    ...options,
  };
  const socket = connect(all);
  await once(socket, 'secureConnect');
  return socket;
}

/** Returns what a socket receives until it is closed, by an end or an error. */
export async function readToEnd(socket: TLSSocket): Promise<Buffer> {
  const chunks: Buffer[] = [];
  socket.on('error', () => undefined);
  socket.on('data', (chunk: Buffer) => chunks.push(chunk));
  await closed(socket);
  return Buffer.concat(chunks);
}
