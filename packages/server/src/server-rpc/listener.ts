import * as grpc from '@grpc/grpc-js';
import { lazyValue } from '@lictor/base';
import { GRPC_SERVER_OPTIONS } from '@lictor/raft/internal';
import { ConnectionMux, type ConnectionReceiver } from './connection-mux.ts';
import type { ServerRpcDeps } from './protocol.ts';

export interface RpcListenerOptions {
  readonly host: string;
  /** The TCP port; 0 for any free one. */
  readonly port: number;
  /** The TLS credentials. Without them the port accepts only plain text. */
  readonly credentials?: grpc.ServerCredentials;
  /**
   * The TLS credentials for callers without a client certificate, which reach only the services of `enrollServer`. Without them such
   * callers are refused.
   */
  readonly enrollCredentials?: grpc.ServerCredentials;
  /** Whether the port accepts plain text as well as TLS. Default: false. */
  readonly acceptsPlain?: boolean;
  /** How long a new connection may take to send its first byte; default 5 s, 0: no limit. */
  readonly handshakeTimeoutMs?: number;
  /** The number of connections from one address; 0 for no limit. Default: 100. */
  readonly maxConnectionsPerClient?: number;
}

/** The defaults of Consul's `limits.rpc_handshake_timeout` and `limits.rpc_max_conns_per_client`. */
const HANDSHAKE_TIMEOUT_MS = 5_000;
const MAX_CONNECTIONS_PER_CLIENT = 100;
/** The number of streams on one connection. Another server uses a handful, for Raft, heartbeats and calls. */
export const MAX_STREAMS = 128;
const MAX_ENROLL_STREAMS = 2;

type Service = Parameters<grpc.Server['addService']>;

/** The RPC port, with one gRPC server for Raft, heartbeats and calls. Services are added before `start`. */
export class RpcListener {
  readonly server: LazyServer;
  /** Serves callers without a client certificate. It is a server of its own, so that they can reach only services that were added to it. */
  readonly enrollServer: LazyServer;
  readonly #options: RpcListenerOptions;
  readonly #deps: ServerRpcDeps;
  #mux: ConnectionMux | undefined;

  constructor(options: RpcListenerOptions, deps: ServerRpcDeps) {
    this.#options = options;
    this.#deps = deps;
    this.server = new LazyServer({ ...GRPC_SERVER_OPTIONS, 'grpc.max_concurrent_streams': MAX_STREAMS });
    this.enrollServer = new LazyServer({ ...GRPC_SERVER_OPTIONS, 'grpc.max_concurrent_streams': MAX_ENROLL_STREAMS });
  }

  /**
   * @returns The port bound.
   * @throws LictorError `unavailable` when the port is taken
   */
  start(): Promise<number> {
    const { host, port, credentials, enrollCredentials, acceptsPlain = false, handshakeTimeoutMs, maxConnectionsPerClient } = this.#options;
    const mux = new ConnectionMux(
      {
        host,
        port,
        handshakeTimeoutMs: handshakeTimeoutMs ?? HANDSHAKE_TIMEOUT_MS,
        maxConnectionsPerClient: maxConnectionsPerClient ?? MAX_CONNECTIONS_PER_CLIENT,
        tls: credentials === undefined ? undefined : this.server.open().createConnectionInjector(credentials),
        enroll: enrollCredentials === undefined ? undefined : this.enrollServer.open().createConnectionInjector(enrollCredentials),
        plain: credentials === undefined || acceptsPlain ? plainReceiver(this.server) : undefined,
      },
      this.#deps,
    );
    this.#mux = mux;
    return mux.listen();
  }

  /** Accepts no further connection at once; calls in progress have `graceMs` to finish before their connections are closed. */
  async stop(graceMs: number): Promise<void> {
    const timer = this.#deps.clock.setTimer(graceMs, () => {
      this.server.opened?.forceShutdown();
      this.enrollServer.opened?.forceShutdown();
      this.#mux?.destroyConnections();
    });
    // grpc-js calls back too early for injected connections, and never for some broken ones, so the mux tells when all have closed.
    for (const server of [this.server, this.enrollServer]) server.opened?.tryShutdown(() => undefined);
    await this.#mux?.close();
    timer.cancel();
  }
}

/** Opens the server for its first connection in plain text. */
function plainReceiver(server: LazyServer): ConnectionReceiver {
  const injector = lazyValue(() => server.open().createConnectionInjector(grpc.ServerCredentials.createInsecure()));
  return { injectConnection: (socket) => injector().injectConnection(socket) };
}

/** A gRPC server that is created when it is first needed. The bundle loads grpc-js only then, which saves a lone server 5 MiB. */
class LazyServer {
  readonly #options: grpc.ServerOptions;
  readonly #services: Service[] = [];
  #server: grpc.Server | undefined;

  constructor(options: grpc.ServerOptions) {
    this.#options = options;
  }

  /** The server, or undefined while nothing has needed it. */
  get opened(): grpc.Server | undefined {
    return this.#server;
  }

  addService(...service: Service): void {
    if (this.#server === undefined) this.#services.push(service);
    else this.#server.addService(...service);
  }

  open(): grpc.Server {
    this.#server ??= new grpc.Server(this.#options);
    for (const service of this.#services.splice(0)) this.#server.addService(...service);
    return this.#server;
  }
}
