import { type CallOptions, LictorError } from '@lictor/protocol/internal';
import { LRUCache } from 'lru-cache';
import type { ServerRpcClient } from '../server-rpc/index.ts';
import { grpcTargetOf } from '../server-rpc/target.ts';
import type { FederatedServer } from './types.ts';

type Client = Pick<ServerRpcClient, 'call' | 'close'>;

export interface GatewayClientDeps {
  readonly gatewaysOf: (datacenter: string) => readonly string[];
  /** Creates a client whose TLS connections name this server in their SNI, by which a mesh gateway routes them. */
  readonly createClient: (server: FederatedServer) => Client;
}

interface Route {
  readonly client: Client;
  /** The gateway to try first. */
  gateway?: string | undefined;
}

/** Limits the cached clients, because nothing reports when a remote server is gone. The least recently used client is closed first. */
const MAX_ROUTES = 1_024;

/**
 * Calls servers of other datacenters through the mesh gateways of those datacenters. It keeps using one gateway until that gateway fails.
 */
export class GatewayClient {
  readonly #deps: GatewayClientDeps;
  readonly #routes = new LRUCache<string, Route>({ max: MAX_ROUTES, dispose: ({ client }) => client.close() });
  #isClosed = false;

  constructor(deps: GatewayClientDeps) {
    this.#deps = deps;
  }

  /** @throws LictorError `no-path-to-datacenter` when no gateway is known, or as `ServerRpcClient.call` */
  async call(server: FederatedServer, method: string, request: unknown, options: CallOptions): Promise<unknown> {
    const gateways = this.#deps.gatewaysOf(server.datacenter);
    const route = this.#routeTo(server);
    const first = Math.max(0, gateways.indexOf(route.gateway ?? ''));
    let failure = new LictorError('no-path-to-datacenter', 'No path to datacenter');
    for (const gateway of [...gateways.slice(first), ...gateways.slice(0, first)]) {
      route.gateway = gateway;
      try {
        return await route.client.call(grpcTargetOf(gateway), method, request, options);
      } catch (thrown) {
        failure = LictorError.from(thrown);
        // Only `unavailable` means that the call was not delivered. After any other error it may have run, so it is not repeated.
        if (failure.code !== 'unavailable') break;
      }
    }
    throw failure;
  }

  close(): void {
    this.#isClosed = true;
    this.#routes.clear();
  }

  #routeTo(server: FederatedServer): Route {
    if (this.#isClosed) throw new LictorError('unavailable', 'server is shutting down');
    const key = `${server.datacenter}/${server.node ?? ''}`;
    let route = this.#routes.get(key);
    if (route === undefined) this.#routes.set(key, (route = { client: this.#deps.createClient(server) }));
    return route;
  }
}
