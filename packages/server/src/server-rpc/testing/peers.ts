import * as grpc from '@grpc/grpc-js';
import { silentLogger, silentMetrics } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { ServerRpcClient, type ServerRpcClientOptions } from '../client.ts';
import { RpcListener } from '../listener.ts';
import { createServerRpcService, type ServerRpcServiceOptions } from '../service.ts';
import type { ServerRpcDeps, ServerRpcHandler } from '../protocol.ts';

export const QUIET: ServerRpcDeps = { clock: systemClock, logger: silentLogger, metrics: silentMetrics };

/** A server with one service on its own port, and a client. */
export interface Peers {
  readonly address: string;
  readonly client: ServerRpcClient;
  readonly drain: () => Promise<void>;
  /** Closes all connections at once, without answering calls. */
  readonly kill: () => Promise<void>;
  readonly stop: () => Promise<void>;
}

export interface PeersOptions {
  readonly service?: ServerRpcServiceOptions;
  readonly client?: Partial<ServerRpcClientOptions>;
  readonly deps?: ServerRpcDeps;
  /** Default: any free port. */
  readonly port?: number;
}

export async function startPeers(
  handler: ServerRpcHandler,
  { service, client, deps = QUIET, port = 0 }: PeersOptions = {},
): Promise<Peers> {
  const listener = new RpcListener({ host: '127.0.0.1', port }, QUIET);
  const { definition, implementation, drain, close } = createServerRpcService(service ?? {}, handler, deps);
  listener.server.addService(definition, implementation);
  const bound = await listener.start();
  const caller = new ServerRpcClient({ credentials: () => grpc.credentials.createInsecure(), ...client }, deps);
  return {
    address: `127.0.0.1:${bound}`,
    client: caller,
    drain,
    kill: () => listener.stop(0),
    stop: async () => {
      close();
      caller.close();
      await listener.stop(0);
    },
  };
}

/** Metrics that store the value of each counter. */
export function counters(): { readonly metrics: ServerRpcDeps['metrics']; readonly counts: Map<string, number> } {
  const counts = new Map<string, number>();
  const incrCounter = (name: string, value = 1): void => void counts.set(name, (counts.get(name) ?? 0) + value);
  return { counts, metrics: { ...silentMetrics, incrCounter } };
}
