import type { Server } from 'node:http';
import { type AddressInfo, Server as NetServer, type Socket } from 'node:net';
import { type Clock, doneWithin, joinHostPort, type Logger, messageOf, splitHostPort } from '@lictor/base';
import { createPageServer, type PageReply, type PageRequest, SliceQueue } from '@lictor/base/system';
import { type Metric, prometheusHeader, prometheusSample } from '@lictor/base/telemetry';
import { parsePort } from '../config/upstream-flag.ts';
import { type ListeningSockets, OWN_SOCKETS } from '../sockets/listening-sockets.ts';
import { type ObservedService, proxyState, proxyStatus } from './status.ts';

const IDLE_TIMEOUT_MS = 30_000;
/** How long an endpoint that has left its socket to another process waits for the next request of its open connections. */
const LAST_REQUESTS_MS = 1000;
const MAX_CONNECTIONS = 64;
const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8';
const METRICS_PART_LENGTH = 64 * 1024;
const NO_SUCH_PROXY: PageReply = [404, 'this process serves no proxy with this ID\n'];

/**
 * What an admin endpoint shows. `proxyId` is the request's parameter `proxy`, or empty. The result is undefined when it names no proxy of
 * this process.
 */
export interface AdminView {
  metrics(): Iterable<Metric> | Promise<Iterable<Metric>>;
  state(proxyId: string): string | undefined;
  status(proxyId: string): object | undefined;
}

export interface AdminEndpointDeps {
  readonly logger: Logger;
  readonly clock: Clock;
  readonly sockets?: ListeningSockets | undefined;
}

/** @param service Returns the proxy's service, or undefined until the proxy knows it */
export function viewOfProxy(service: () => ObservedService | undefined, clock: Clock): AdminView {
  return {
    metrics: async () => {
      await service()?.telemetry.measure();
      return service()?.telemetry.metrics() ?? [];
    },
    state: () => proxyState(service(), clock.now()),
    status: () => proxyStatus(service(), clock.now()),
  };
}

/** Serves `/metrics`, `/ready` and `/status` without TLS or a token. It changes nothing and shows no secrets. */
export class AdminEndpoint {
  readonly #view: AdminView;
  readonly #deps: AdminEndpointDeps;
  readonly #server: Server;
  /** Set when another process has taken over. It resolves when the last connection has closed. */
  #handedOver: Promise<unknown> | undefined;

  constructor(view: AdminView, deps: AdminEndpointDeps) {
    this.#view = view;
    this.#deps = deps;
    this.#server = createPageServer((request) => this.#respond(request), { maxConnections: MAX_CONNECTIONS });
    this.#server.timeout = IDLE_TIMEOUT_MS;
  }

  /** Starts to listen. A failure is logged and the proxy runs without the endpoint. */
  start(bindAddr: string): void {
    this.#listen(bindAddr).catch((error: unknown) => this.#deps.logger.error('admin endpoint failed', { error: messageOf(error) }));
  }

  /** Leaves new requests to the process that shares the socket. Otherwise the endpoint goes on, and reports the drain. */
  beginDrain(): void {
    if (this.#deps.sockets?.isShared() !== true) return;
    // The HTTP server's own `close` also destroys idle connections, on which a request may be under way.
    this.#handedOver ??= new Promise((resolve) => NetServer.prototype.close.call(this.#server, resolve));
  }

  async stop(): Promise<void> {
    if (this.#handedOver !== undefined) await doneWithin(this.#deps.clock, LAST_REQUESTS_MS, this.#handedOver);
    this.#server.close();
    this.#server.closeAllConnections();
  }

  async #listen(bindAddr: string): Promise<void> {
    const { logger, sockets = OWN_SOCKETS } = this.#deps;
    const parts = splitHostPort(/^\d+$/.test(bindAddr) ? `:${bindAddr}` : bindAddr);
    if (typeof parts === 'string') throw new Error(parts);
    await sockets.listen(this.#server, { host: parts.host || '127.0.0.1', port: parsePort(parts.port) }, logger);
    const { address, port } = this.#server.address() as AddressInfo;
    logger.info('Starting listener', { listener: 'admin', bind_addr: joinHostPort(address, port) });
  }

  async #respond({ message: { method, url = '', socket }, path, query }: PageRequest): Promise<PageReply> {
    const proxyId = query.get('proxy') ?? '';
    // The client's new connection reaches the process that serves now.
    if (this.#handedOver !== undefined && /^\/\w/.test(url)) return [307, '', { location: url, connection: 'close' }];
    switch (method === 'GET' || method === 'HEAD' ? path : undefined) {
      case '/metrics':
      case '/stats/prometheus':
        return [200, prometheusText(await this.#view.metrics(), this.#deps.clock), { 'content-type': METRICS_TYPE }];
      case '/ready': {
        const state = this.#view.state(proxyId);
        return state === undefined ? NO_SUCH_PROXY : [state === 'ready' ? 200 : 503, `${state}\n`];
      }
      case '/status': {
        // The endpoint may be open to the network for Prometheus, but the status lists plaintext callers and must stay local.
        if (!isLocal(socket)) return [403, "the status is only shown on the proxy's own machine\n"];
        const status = this.#view.status(proxyId);
        return status === undefined ? NO_SUCH_PROXY : [200, `${JSON.stringify(status)}\n`, { 'content-type': 'application/json' }];
      }
      default:
        return [404, 'this endpoint serves GET /metrics, /ready and /status\n'];
    }
  }
}

export function isLocal({ remoteAddress = '', localAddress }: Pick<Socket, 'remoteAddress' | 'localAddress'>): boolean {
  return remoteAddress === localAddress || /^(?:::ffff:)?127\./.test(remoteAddress);
}

/** Writes metrics in Prometheus' text format. It yields to the event loop between parts, so that a large scrape does not delay traffic. */
export async function* prometheusText(metrics: Iterable<Metric>, clock: Clock): AsyncGenerator<string> {
  const slices = new SliceQueue(clock);
  let part = '';
  for (const { name, type, help, samples } of metrics) {
    part += prometheusHeader(name, type, help);
    for (const sample of samples) {
      part += prometheusSample(name, sample);
      if (part.length < METRICS_PART_LENGTH) continue;
      yield part;
      part = '';
      await slices.turn();
    }
  }
  yield part;
}
