import { Agent, type ClientRequestArgs } from 'node:http';
import type { Duplex } from 'node:stream';
import { callbackify } from 'node:util';
import type { Membership } from '../membership.ts';
import { parseMeshHost } from '../upstream-name.ts';
import { connectTo } from './connect.ts';

/** Opens the connections of `node:http` through the mesh. */
export class MeshAgent extends Agent {
  readonly #membership: Membership;

  constructor(membership: Membership) {
    // These are the settings of Node's global agent.
    super({ keepAlive: true, timeout: 5000 });
    this.#membership = membership;
  }

  override createConnection({ host }: ClientRequestArgs, callback?: (error: Error | null, socket: Duplex) => void): undefined {
    const connect = callbackify(async () => connectTo(this.#membership, parseMeshHost(host ?? ''), { alpn: ['http/1.1'] }));
    connect((error, socket) => callback?.(error, socket));
  }
}
