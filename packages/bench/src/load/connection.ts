import { connect, type Socket } from 'node:net';

/** All connections share a read buffer, because the client's garbage collection would slow the server. */
const shared = Buffer.allocUnsafeSlow(64 * 1024);

/**
 * Connects to a port on loopback. The socket takes writes at once.
 *
 * @param onChunk Must copy what it keeps of a chunk
 * @param onError Is also called when the server ends the connection
 */
export function openConnection(port: number, onChunk: (chunk: Buffer) => void, onError: (error: Error) => void): Socket {
  const callback = (bytes: number): boolean => {
    onChunk(shared.subarray(0, bytes));
    return true;
  };
  return connect({ host: '127.0.0.1', port, noDelay: true, onread: { buffer: shared, callback } })
    .on('error', onError)
    .on('end', () => onError(new Error('the server closed a connection')));
}
