import * as grpc from '@grpc/grpc-js';
import { type Backoff, backoffMs, type Metrics } from '@lictor/base';
import { systemRandom } from '@lictor/base/system';
import { type CallOptions, cancelled, LictorError } from '@lictor/protocol/internal';
import { GRPC_CHANNEL_OPTIONS } from '@lictor/raft/internal';
import { PartialValueBudget } from './assembler.ts';
import { ServerConnection } from './connection.ts';
import { DEFAULT_SERVER_RPC_LIMITS, type ServerRpcLimits } from './limits.ts';
import { CALLS, type ServerRpcDeps } from './protocol.ts';
import { SlicedCodec } from './sliced-codec.ts';

export interface ServerRpcClientOptions {
  /** The gRPC method to call: `CALLS` when absent. */
  readonly calls?: grpc.MethodDefinition<Buffer, Buffer>;
  readonly credentials: (address: string) => grpc.ChannelCredentials;
  readonly channelOptions?: grpc.ChannelOptions;
  /** Returns the gRPC metadata that is sent with each new stream. */
  readonly metadata?: () => grpc.Metadata;
  readonly limits?: Partial<ServerRpcLimits>;
}

/** The connections to one address, oldest first, and its recent failures. */
interface Route {
  connections: readonly ServerConnection[];
  failures: number;
  /** Monotonic time before which no new connection is tried. */
  retryAtMs: number;
  lastFailure: string;
}

const RECONNECT: Backoff = { firstMs: 50, maxMs: 1_000 };
/** The number of addresses from which those without a connection are forgotten, so that former servers do not pile up. */
const MAX_ROUTES = 1_024;

const LABELS = { server_type: 'internal' };
/** An agent has a client for each kind of call and each datacenter, and the gauge covers them all. */
const openConnections = new WeakMap<Metrics, number>();

/** Calls other servers over streams that are opened on demand and closed when idle. An address has more than one only while that is full. */
export class ServerRpcClient {
  readonly #options: ServerRpcClientOptions;
  readonly #limits: ServerRpcLimits;
  readonly #budget: PartialValueBudget;
  readonly #codec: SlicedCodec;
  readonly #deps: ServerRpcDeps;
  readonly #routes = new Map<string, Route>();
  #isClosed = false;

  constructor(options: ServerRpcClientOptions, deps: ServerRpcDeps) {
    this.#options = options;
    this.#limits = { ...DEFAULT_SERVER_RPC_LIMITS, ...options.limits };
    this.#budget = new PartialValueBudget(this.#limits.maxPartialBytes);
    this.#codec = new SlicedCodec(this.#budget, deps.clock);
    this.#deps = deps;
  }

  /**
   * @throws LictorError the callee's error with its code and message; `unavailable` when the call was not carried out; `outcome-unknown` when the
   * connection was lost after it was sent; `cancelled` when the signal aborts
   */
  async call(address: string, method: string, request: unknown, options: CallOptions): Promise<unknown> {
    if (options.signal?.aborted === true) throw cancelled();
    countCall(this.#deps.metrics);
    try {
      return await this.#connection(address, options).call(method, request, options);
    } catch (thrown) {
      // msgpackr throws plain errors for values that it cannot encode.
      throw LictorError.from(thrown);
    }
  }

  /** Ends the subscriptions at all other servers, so that their subscribers read again. */
  keepSubscriptionsAt(address: string): void {
    for (const [other, { connections }] of this.#routes) {
      if (other !== address) for (const { subscriptions } of connections) subscriptions.endAll();
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const { connections } of this.#routes.values()) for (const connection of connections) connection.close();
    this.#routes.clear();
  }

  #connection(address: string, options: CallOptions): ServerConnection {
    if (this.#isClosed) throw new LictorError('unavailable', 'rpc error getting client: the client is closed');
    const route = this.#route(address);
    // The last stream that is allowed refuses the call when it is full, too.
    const usable = route.connections.find((each) => each.hasRoomFor(options)) ?? route.connections[(this.#limits.maxStreams ?? 1) - 1];
    if (usable !== undefined) return usable;
    if (this.#deps.clock.monotonic() < route.retryAtMs) throw new LictorError('unavailable', route.lastFailure);
    const { calls = CALLS, credentials, channelOptions, metadata } = this.#options;
    let countEnd: (() => void) | undefined;
    const connection: ServerConnection = new ServerConnection(
      {
        address,
        calls,
        credentials: credentials(address),
        channelOptions: { ...GRPC_CHANNEL_OPTIONS, ...channelOptions },
        metadata: metadata?.() ?? new grpc.Metadata(),
        limits: this.#limits,
        budget: this.#budget,
        codec: this.#codec,
        onOpen: () => {
          route.failures = 0;
          countEnd = countConnection(this.#deps.metrics);
        },
        onEnd: (failure) => {
          countEnd?.();
          route.connections = route.connections.filter((each) => each !== connection);
          this.#ended(address, route, failure);
        },
      },
      this.#deps,
    );
    route.connections = [...route.connections, connection];
    return connection;
  }

  #route(address: string): Route {
    const known = this.#routes.get(address);
    if (known !== undefined) return known;
    if (this.#routes.size >= MAX_ROUTES) {
      for (const [each, { connections }] of this.#routes) if (connections.length === 0) this.#routes.delete(each);
    }
    const route = { connections: [], failures: 0, retryAtMs: 0, lastFailure: '' };
    this.#routes.set(address, route);
    return route;
  }

  #ended(address: string, route: Route, failure: LictorError | undefined): void {
    if (failure === undefined) return;
    // A connection that was open before is retried at once; only failed attempts to connect lead to a pause.
    if (failure.code === 'unavailable') {
      const { clock, random = systemRandom } = this.#deps;
      route.retryAtMs = clock.monotonic() + backoffMs(RECONNECT, ++route.failures, random);
    }
    route.lastFailure = failure.message;
    const { logger } = this.#deps;
    const fields = { address, error: failure.message };
    if (failure.code !== 'unavailable') logger.info('lost the connection to a server', fields);
    // The first failure is a warning, because a certificate that is refused is logged nowhere else.
    else if (route.failures === 1) logger.warn('cannot connect to a server', fields);
    else logger.debug('still cannot connect to a server', fields);
  }
}

function countCall(metrics: Metrics): void {
  metrics.incrCounter('grpc.client.request.count', 1, LABELS);
}

/** Counts a connection that a server has accepted. @returns the function to call when it has ended */
function countConnection(metrics: Metrics): () => void {
  const change = (by: number): void => {
    const count = (openConnections.get(metrics) ?? 0) + by;
    openConnections.set(metrics, count);
    metrics.setGauge('grpc.client.connections', count, LABELS);
  };
  metrics.incrCounter('grpc.client.connection.count', 1, LABELS);
  change(1);
  return () => change(-1);
}
