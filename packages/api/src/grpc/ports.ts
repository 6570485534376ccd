import { createServer, type Server, type Socket } from 'node:net';
import { joinHostPort, type Metrics } from '@lictor/base';
import type { ListenAddress, RuntimeConfig } from '@lictor/config/internal';
import { LictorError } from '@lictor/protocol/internal';
import { listenOn } from '../listen.ts';
import { createTlsPort, type TlsPortDeps } from './tls-port.ts';

/** Speaks gRPC on the connections that it is given. */
export interface ConnectionServer {
  accept(socket: Socket): void;
  stop(): void;
}

export interface GrpcPortsDeps extends TlsPortDeps {
  readonly metrics: Metrics;
}

/** The running gRPC listeners. */
export interface GrpcPorts {
  /** The TCP ports that are open; -1 for none. */
  readonly ports: { readonly grpc: number; readonly grpcTls: number };
  close(): Promise<void>;
}

const MAX_CONNECTIONS = 20_000;

/**
 * Opens `ports.grpc` and `ports.grpc_tls`. An address that cannot be bound is a warning: version 0.1.0 accepted these settings without
 * listening, so agents that share a machine may have the same ones.
 * @param load called for the first connection, so that an agent without Envoys never loads the code for them
 */
export async function openGrpcPorts(deps: GrpcPortsDeps, load: () => Promise<ConnectionServer>): Promise<GrpcPorts> {
  const { logger, metrics } = deps;
  const listeners: Server[] = [];
  const sockets = new Set<Socket>();
  const ports = { grpc: -1, grpcTls: -1 };
  let loading: Promise<ConnectionServer | void> | undefined;

  const accept = (socket: Socket): void => {
    loading ??= load().catch((error: unknown) => {
      loading = undefined;
      logger.error('the gRPC services cannot start', { error });
    });
    void loading.then((server) => (server && !socket.destroyed ? server.accept(socket) : socket.destroy()));
  };
  const report = (): void => metrics.setGauge('grpc.server.connections', sockets.size, { server_type: 'external' });
  const track = (socket: Socket): void => {
    sockets.add(socket);
    metrics.incrCounter('grpc.server.connection.count', 1, { server_type: 'external' });
    report();
    socket.on('error', () => socket.destroy());
    socket.once('close', () => {
      sockets.delete(socket);
      report();
    });
  };
  const open = async (listener: Server, address: ListenAddress, port: keyof typeof ports): Promise<void> => {
    const protocol = port === 'grpc' ? 'grpc' : 'grpc_tls';
    listener.maxConnections = MAX_CONNECTIONS;
    listeners.push(listener.on('connection', track));
    try {
      if (isForOtherUse(address, deps.config())) throw new Error('the same address is configured for HTTP, HTTPS or DNS');
      const bound = await listenOn(listener, address, logger);
      if ('port' in bound) ports[port] = bound.port;
      const where =
        'port' in bound
          ? { address: joinHostPort(bound.host, bound.port), network: 'tcp' }
          : { address: bound.socketPath, network: 'unix' };
      logger.info('Started gRPC listeners', { port_name: protocol, ...where });
    } catch (error) {
      logger.warn(`the agent runs without ports.${protocol}`, { error: LictorError.from(error).message });
    }
  };

  const { grpcListen, grpcTlsListen } = deps.config();
  for (const address of grpcListen) await open(createServer({ noDelay: true }, accept), address, 'grpc');
  for (const address of grpcTlsListen) await open(createTlsPort(deps, accept), address, 'grpcTls');
  return {
    ports,
    close: async () => {
      const closed = listeners.map((listener) => new Promise((resolve) => listener.close(resolve)));
      (await loading)?.stop();
      for (const socket of sockets) socket.destroy();
      await Promise.all(closed);
    },
  };
}

/** Whether HTTP, HTTPS or DNS has the same address. Those listeners open later and the agent needs them, so gRPC must not take it. */
function isForOtherUse(address: ListenAddress, { httpListen, httpsListen, dnsListen }: RuntimeConfig): boolean {
  return [...httpListen, ...httpsListen, ...dnsListen].some((other) => {
    if ('socketPath' in address) return 'socketPath' in other && other.socketPath === address.socketPath;
    if ('socketPath' in other || other.port !== address.port || address.port === 0) return false;
    return other.host === address.host || [other, address].some(({ host }) => host === '0.0.0.0' || host === '::');
  });
}
