import * as http from 'node:http';
import * as http2 from 'node:http2';
import * as net from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { Logger } from '@lictor/protocol';
import { systemRandom } from '@lictor/protocol/system';
import type { LictorClient } from '../client.ts';
import { clientFromEnvironment } from '../environment.ts';
import { AgentLink } from './agent-link.ts';
import { type ConnectOptions, connectTo, MeshAgent } from './client/connect.ts';
import { createMeshDispatcher, type MeshDispatcher } from './client/dispatcher.ts';
import { MeshError } from './mesh-error.ts';
import type { WithCaller } from './server/caller.ts';
import { type MeshServerOptions, Servers } from './server/servers.ts';
import { parseUpstreamName } from './upstream-name.ts';

export interface JoinOptions {
  /** The client of the local agent, whose token needs `service:write`. Default: one from `CONSUL_HTTP_ADDR`, `CONSUL_HTTP_TOKEN` and the like. */
  readonly client?: LictorClient;
  /** Services to follow from the start. Others are followed from their first use, which needs the agent. */
  readonly upstreams?: readonly string[];
  /** Without one, problems with the agent become warnings of the process. */
  readonly logger?: Logger;
  /** Ends the wait for the certificate and the rules. */
  readonly signal?: AbortSignal;
}

const DRAIN_MS = 5000;
/** Longer than the hour for which Envoy keeps an idle connection, so that the caller closes it and no request meets a closing one. */
const KEEP_ALIVE_MS = 65 * 60_000;

/**
 * Makes this program an instance of a service, without a sidecar. Resolves when it has its certificate and its rules.
 * @throws ApiError when the token is refused, TransportError without an agent, MeshError
 */
export async function join(service: string, options: JoinOptions = {}): Promise<Mesh> {
  if (typeof service !== 'string' || service === '') throw new MeshError('invalid', 'joining needs the name of a service');
  const upstreams = (options.upstreams ?? []).map(parseUpstreamName);
  const client = options.client ?? clientFromEnvironment();
  const link = new AgentLink(service, { client, random: systemRandom, logger: options.logger });
  const mesh = new Mesh(link, options.client === undefined);
  try {
    await link.start(upstreams, options.signal);
  } catch (error) {
    await mesh.close();
    throw error;
  }
  return mesh;
}

/** One service's part in the mesh: its servers, and its calls to other services. */
export class Mesh {
  readonly service: string;
  /** Sends the requests of undici as `fetch` does. */
  readonly dispatcher: MeshDispatcher;
  /** For `node:http` and the libraries on top of it. It balances connections, so routes and retries do not apply. */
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

  /** For the entry points of fastify and gRPC. Users get only the type of this class. */
  static partsOf(mesh: Mesh): { readonly link: AgentLink; readonly servers: Servers } {
    return { link: mesh.#link, servers: mesh.#servers };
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

  /** Resolves when a service has a healthy instance. @throws MeshError, or the signal's reason */
  async waitFor(upstream: string, { signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    const resolved = await this.#link.resolve(parseUpstreamName(upstream), signal);
    await this.#link.until(() => resolved.instances()[0], signal);
  }

  /** Node's HTTP/1.1 server over mutual TLS, for the handlers of `node:http`, `node:https` and Express. */
  createServer(
    handler?: (request: WithCaller<http.IncomingMessage>, response: http.ServerResponse) => void,
    options: MeshServerOptions & http.ServerOptions = {},
  ): http.Server {
    const server = http.createServer({ keepAliveTimeout: KEEP_ALIVE_MS, ...options }, handler as http.RequestListener | undefined);
    this.#servers.add(server, 'http', options);
    return server;
  }

  /** Node's HTTP/2 server over mutual TLS. */
  createHttp2Server(
    handler?: (request: WithCaller<http2.Http2ServerRequest>, response: http2.Http2ServerResponse) => void,
    options: MeshServerOptions & http2.ServerOptions = {},
  ): http2.Http2Server {
    const server = http2.createServer(options, handler as Parameters<typeof http2.createServer>[1]);
    this.#servers.add(server, 'http2', options);
    return server;
  }

  /** A server for any other protocol. It hands out the connections of callers that an intention allows. */
  createTlsServer(handler?: (socket: WithCaller<TLSSocket>) => void, options: MeshServerOptions & net.ServerOpts = {}): net.Server {
    const server = net.createServer(options, handler as ((socket: net.Socket) => void) | undefined);
    this.#servers.add(server, 'tcp', options);
    return server;
  }

  /** Deregisters and closes the servers, gives their requests `drainMs` (default 5 s) to end, and then closes all connections. */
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
