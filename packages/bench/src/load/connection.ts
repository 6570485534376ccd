import { connect, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';

/** All connections share a read buffer, because the client's garbage collection would slow the server. */
const shared = Buffer.allocUnsafeSlow(64 * 1024);

/**
 * Connects to a port on loopback. The socket takes writes at once.
 *
 * @param onChunk Must copy what it keeps of a chunk
 * @param onError Is also called when the server ends the connection
 * @param tls Default: no TLS
 */
export function openConnection(
  port: number,
  onChunk: (chunk: Buffer) => void,
  onError: (error: Error) => void,
  tls?: ConnectionOptions,
): Socket {
  const callback = (bytes: number): boolean => {
    onChunk(shared.subarray(0, bytes));
    return true;
  };
  const options = { host: '127.0.0.1', port, onread: { buffer: shared, callback } };
  return (tls === undefined ? connect(options) : connectTls({ ...options, ...tls }))
    .setNoDelay()
    .on('error', onError)
    .on('end', () => onError(new Error('the server closed a connection')));
}
