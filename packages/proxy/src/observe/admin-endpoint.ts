import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { joinHostPort, messageOf, splitHostPort } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { type Metric, prometheusHeader, prometheusSample } from '@lictor/base/telemetry';
import type { Clock, Logger } from '@lictor/protocol';
import { parsePort } from '../config/upstream-flag.ts';
import { type ObservedService, proxyState, proxyStatus } from './status.ts';

const REQUEST_TIMEOUT_MS = 5000;
const IDLE_TIMEOUT_MS = 30_000;
const MAX_CONNECTIONS = 64;
const METRICS_PART_LENGTH = 64 * 1024;

/** Serves `/metrics`, `/ready` and `/status` without TLS or a token. It changes nothing and shows no secrets. */
export class AdminEndpoint {
  readonly #service: () => ObservedService | undefined;
  readonly #logger: Logger;
  readonly #clock: Clock;
  readonly #server: Server;

  /** @param service Returns the proxy's service, or undefined until the proxy knows it */
  constructor(service: () => ObservedService | undefined, logger: Logger, clock: Clock) {
    this.#service = service;
    this.#logger = logger;
    this.#clock = clock;
    const limits = { requestTimeout: REQUEST_TIMEOUT_MS, headersTimeout: REQUEST_TIMEOUT_MS };
    this.#server = createServer(limits, (request, response) => this.#respond(request, response));
    this.#server.maxConnections = MAX_CONNECTIONS;
    this.#server.timeout = IDLE_TIMEOUT_MS;
  }

  /** Starts to listen. A failure is logged and the proxy runs without the endpoint. */
  start(bindAddr: string): void {
    const fail = (error: unknown): void => this.#logger.error('admin endpoint failed', { error: messageOf(error) });
    this.#server.on('error', fail);
    const parts = splitHostPort(/^\d+$/.test(bindAddr) ? `:${bindAddr}` : bindAddr);
    if (typeof parts === 'string') return fail(parts);
    try {
      this.#server.listen({ host: parts.host || '127.0.0.1', port: parsePort(parts.port) }, () => {
        const { address, port } = this.#server.address() as AddressInfo;
        this.#logger.info('Starting listener', { listener: 'admin', bind_addr: joinHostPort(address, port) });
      });
    } catch (error) {
      fail(error);
    }
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #respond({ method, url = '', socket }: IncomingMessage, response: ServerResponse): void {
    const service = this.#service();
    const reply = (status: number, text: string, type = 'text/plain'): void =>
      void response.writeHead(status, { 'content-type': type }).end(`${text}\n`);
    switch (method === 'GET' || method === 'HEAD' ? url.split('?', 1)[0] : undefined) {
      case '/metrics':
      case '/stats/prometheus':
        response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' });
        return void pipeline(prometheusText(service?.telemetry.metrics() ?? [], this.#clock), response, () => undefined);
      case '/ready': {
        const state = proxyState(service, this.#clock.now());
        return reply(state === 'ready' ? 200 : 503, state);
      }
      case '/status':
        // The endpoint may be open to the network for Prometheus, but the status lists plaintext callers and must stay local.
        if (!isLocal(socket)) return reply(403, "the status is only shown on the proxy's own machine");
        return reply(200, JSON.stringify(proxyStatus(service, this.#clock.now())), 'application/json');
      default:
        return reply(404, 'this endpoint serves GET /metrics, /ready and /status');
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
