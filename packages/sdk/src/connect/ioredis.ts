import '@lictor/protocol/internal/check-node';
import type { Socket } from 'node:net';
import { AbstractConnector, type RedisOptions } from 'ioredis';
import { Mesh } from './mesh.ts';
import { parseUpstreamName } from './upstream-name.ts';

/**
 * Returns the value for ioredis's option `Connector`, with which a client reaches a service of the mesh. The client reconnects by its
 * `retryStrategy`, and ends when the program has left the mesh. @throws MeshError for a malformed name
 */
export function createConnector(mesh: Mesh, upstream: string): NonNullable<RedisOptions['Connector']> {
  parseUpstreamName(upstream);
  const { membership: link } = Mesh.partsOf(mesh);
  return class MeshConnector extends AbstractConnector {
    constructor(options: unknown) {
      super((options as RedisOptions).disconnectTimeout ?? 0);
    }

    // ioredis gives up when this promise is rejected, and tries again when the socket fails.
    async connect(): Promise<Socket> {
      link.assertOpen();
      // ioredis uses only those members of a socket that a `MeshSocket` has.
      this.stream = mesh.socket(upstream).connect() as Socket;
      this.stream.once('error', (error) => (this.firstError = error));
      return this.stream;
    }
  };
}
