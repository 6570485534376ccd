import * as http from 'node:http';
import * as http2 from 'node:http2';
import * as net from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { Logger } from '@lictor/base';
import { systemRandom } from '@lictor/base/system';
import type { LictorClient } from '../client.ts';
import { clientFromEnvironment } from '../environment.ts';
import { AgentLink } from './agent-link.ts';
import { type ConnectOptions, connectTo, MeshAgent } from './client/connect.ts';
import { createMeshDispatcher, type MeshDispatcher } from './client/dispatcher.ts';
import { type LocalPort, openLocalPort } from './client/local-port.ts';
import { DeferredSocket, type MeshSocket } from './client/socket.ts';
import { adaptLogger, type AnyLogger } from './logger.ts';
import { MeshError } from './mesh-error.ts';
import type { WithCaller } from './server/caller.ts';
import { type MeshServerOptions, Servers } from './server/servers.ts';
import { parseUpstreamName } from './upstream-name.ts';

/** The options of `join`, which takes `JoinOptions<AnyLogger>`. */
export interface JoinOptions<Log extends AnyLogger = Logger> {
  /** The client of the local agent, whose token needs `service:write`. Default: one from `CONSUL_HTTP_ADDR`, `CONSUL_HTTP_TOKEN` and the like. */
  readonly client?: LictorClient;
  /**
   * The services to follow from the start, by their names or their hosts in the mesh. Any other service is followed from its first call,
   * which fails while the agent is down. Default: none.
   */
  readonly upstreams?: readonly string[];
  /** Gets the log: pino, `console` or a `Logger`. Default: problems with the agent and audited calls become warnings of the process. */
  readonly logger?: Log;
  /** Cancels the wait for the certificate and the intentions. It has no effect after `join` has resolved. Default: none. */
  readonly signal?: AbortSignal;
}

const DRAIN_MS = 5000;
/** The time after which `waitFor` says what it waits for. */
const SILENT_WAIT_MS = 5000;
/**
 * The time for which a server keeps an idle connection. It exceeds Envoy's hour, so that the caller closes the connection first and never
 * sends a request on one that the server is closing.
 */
const KEEP_ALIVE_MS = 65 * 60_000;

/**
 * Makes this program an instance of a service, without a sidecar. Resolves when the program has its certificate and its intentions.
 * @throws ApiError when the token is refused, TransportError without an agent, MeshError
 */
export async function join(service: string, options: JoinOptions<AnyLogger> = {}): Promise<Mesh> {
  if (typeof service !== 'string' || service === '') throw new MeshError('invalid', 'joining needs the name of a service');
  const upstreams = (options.upstreams ?? []).map(parseUpstreamName);
  const client = options.client ?? clientFromEnvironment();
  const link = new AgentLink(service, { client, random: systemRandom, logger: options.logger && adaptLogger(options.logger) });
  const mesh = new Mesh(link, options.client === undefined);
  try {
    await link.start(upstreams, options.signal);
  } catch (error) {
    await mesh.close();
    throw error;
  }
  return mesh;
}

/** The result of `join`: it creates the servers of one service, and calls other services in its name. */
export class Mesh {
  readonly service: string;
  /**
   * The value for the option `dispatcher` of undici and `WebSocket`, which sends their requests through the mesh like `mesh.fetch`. undici's
   * types ask for an instance of its own class, which `createDispatcher` of `@lictor/sdk/connect/undici` returns.
   */
  readonly dispatcher: MeshDispatcher;
  /**
   * The agent for `node:http`, `node:https` and the libraries on top of them. It balances connections and not requests, so routes and retries
   * do not apply.
   */
  readonly httpAgent: http.Agent;
  readonly #link: AgentLink;
  readonly #servers: Servers;
  readonly #ownsClient: boolean;
  #closing: Promise<void> | undefined;

  constructor(link: AgentLink, ownsClient: boolean) {
    this.service = link.service;
    this.dispatcher = createMeshDispatcher(link);
    this.httpAgent = new MeshAgent(link);
    this.#link = link;
    this.#servers = new Servers(link);
    this.#ownsClient = ownsClient;
  }

  /**
   * Gives the other entry points the private parts of a mesh. Users cannot call it, because only the type of this class is
   * exported. That type is released, so the link keeps the name `membership` here.
   */
  static partsOf(mesh: Mesh): { readonly membership: AgentLink; readonly servers: Servers } {
    return { membership: mesh.#link, servers: mesh.#servers };
  }

  /** The standard `fetch` for hosts such as `api.service.consul`, with routes, splits and retries. Other hosts are refused, also after a redirect. */
  readonly fetch = (input: string | URL | Request, init?: RequestInit): Promise<Response> => {
    const through: object = { dispatcher: this.dispatcher };
    return fetch(input, { ...init, ...through });
  };

  /** Opens a connection to a healthy instance of a service, whose identity is verified. @throws MeshError */
  async connect(upstream: string, options: ConnectOptions = {}): Promise<TLSSocket> {
    return connectTo(this.#link, parseUpstreamName(upstream), options);
  }

  /**
   * Returns a socket to a service at once, for clients that cannot wait for `connect`: `new pg.Pool({ stream: () => mesh.socket('db') })`.
   * @throws MeshError for a malformed name
   */
  socket(upstream: string): MeshSocket {
    return new DeferredSocket(this.#link, parseUpstreamName(upstream));
  }

  /**
   * Opens a port of 127.0.0.1 that leads to a service, for clients that take only an address. The port has no authentication, so every process
   * on the machine can call that service in this program's name. By default the system chooses the port.
   * @throws MeshError, or the error of `listen`
   */
  async listenFor(upstream: string, { port = 0 }: { readonly port?: number } = {}): Promise<LocalPort> {
    return openLocalPort(this.#link, parseUpstreamName(upstream), port);
  }

  /** Resolves when a service has a healthy instance, and warns once after 5 s without one. @throws MeshError, or the signal's reason */
  async waitFor(upstream: string, { signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    const resolved = await this.#link.resolve(parseUpstreamName(upstream), signal);
    const reminder = this.#link.clock.setTimer(SILENT_WAIT_MS, () =>
      this.#link.warn('still waiting for a service', `${upstream} has no healthy instance in the mesh, or the token may not read it`),
    );
    await this.#link.until(() => resolved.instances()[0], signal).finally(() => reminder.cancel());
  }

  /** Creates Node's HTTP/1.1 server behind mutual TLS and the intentions, for the handlers of `node:http`, `node:https` and Express. */
  createServer(
    handler?: (request: WithCaller<http.IncomingMessage>, response: http.ServerResponse) => void,
    options: MeshServerOptions & http.ServerOptions = {},
  ): http.Server {
    const server = http.createServer({ keepAliveTimeout: KEEP_ALIVE_MS, ...options }, handler as http.RequestListener | undefined);
    this.#servers.add(server, 'http', options);
    return server;
  }

  /** Creates Node's HTTP/2 server behind mutual TLS and the intentions. */
  createHttp2Server(
    handler?: (request: WithCaller<http2.Http2ServerRequest>, response: http2.Http2ServerResponse) => void,
    options: MeshServerOptions & http2.ServerOptions = {},
  ): http2.Http2Server {
    const server = http2.createServer(options, handler as Parameters<typeof http2.createServer>[1]);
    this.#servers.add(server, 'http2', options);
    return server;
  }

  /** Creates a server for any other protocol. The handler gets only the connections of callers that the intentions allow. */
  createTlsServer(handler?: (socket: WithCaller<TLSSocket>) => void, options: MeshServerOptions & net.ServerOpts = {}): net.Server {
    const server = net.createServer(options, handler as ((socket: net.Socket) => void) | undefined);
    this.#servers.add(server, 'tcp', options);
    return server;
  }

  /** Deregisters and closes the servers, gives their requests `drainMs` (default: 5,000) to end, and then closes all connections. */
  close({ drainMs = DRAIN_MS }: { readonly drainMs?: number } = {}): Promise<void> {
    return (this.#closing ??= this.#close(drainMs));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(drainMs: number): Promise<void> {
    await this.#servers.close(drainMs);
    this.httpAgent.destroy();
    this.#link.close();
    await this.#link.meter.stop();
    if (this.#ownsClient) await this.#link.client.close();
  }
}
