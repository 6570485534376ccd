import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import { type Clock, doneWithin, type HostPort, type Logger, messageOf, sleep } from '@lictor/base';
import { readAnswer } from '@lictor/base/system';
import type { KeyPair } from '../certificates/authority.ts';
import type { AdmissionHandler } from '../common/admission.ts';
import { answerReview, parseReview } from './review.ts';

/** A review has an object and its former version, and the API server accepts 3 MiB for each. */
export const MAX_REVIEW_BYTES = 7 * 1024 * 1024;
const MAX_CONNECTIONS = 512;
/** The API server gives up on a webhook after this time. */
const REQUEST_TIMEOUT_MS = 10_000;
/** Requests still arrive at a stopping pod until every node has taken it out of the Service. */
export const LINGER_MS = 5000;

export interface WebhookRoutes {
  readonly handlers: Readonly<Record<string, AdmissionHandler>>;
  /** Returns the reason for which `GET /ready` fails, if there is one. */
  findObstacle(): string | undefined;
}

interface Reply {
  readonly status: number;
  readonly body: object | string;
}

/** The HTTPS server that the API server calls. It completes no handshake before it has a certificate. */
export class WebhookServer {
  readonly #routes: WebhookRoutes;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #server: Server;
  #isStopping = false;

  constructor(routes: WebhookRoutes, { clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.#routes = routes;
    this.#clock = clock;
    this.#logger = logger;
    const limits = { handshakeTimeout: REQUEST_TIMEOUT_MS, headersTimeout: REQUEST_TIMEOUT_MS, requestTimeout: REQUEST_TIMEOUT_MS };
    this.#server = createServer(limits, (request, response) => void this.#serve(request, response));
    this.#server.maxConnections = MAX_CONNECTIONS;
  }

  /** An empty host means all addresses of both families. @throws Error when the address is taken */
  async listen({ host, port }: HostPort): Promise<void> {
    await once(this.#server.listen({ port, ...(host !== '' && { host }) }), 'listening');
    this.#server.on('error', (error) => this.#logger.warn('cannot accept a connection', { error: error.message }));
  }

  useCertificate({ certificatePem, keyPem }: KeyPair): void {
    this.#server.setSecureContext({ cert: certificatePem, key: keyPem.reveal() });
  }

  /** Serves on for `LINGER_MS`, and then finishes the requests that are under way. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    await sleep(this.#clock, LINGER_MS);
    await doneWithin(this.#clock, REQUEST_TIMEOUT_MS, once(this.#server.close(), 'close'));
    this.#server.closeAllConnections();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { status, body } = await this.#reply(request).catch((error: unknown) => ({ status: 400, body: messageOf(error) }));
    const [type, text] = typeof body === 'string' ? ['text/plain', `${body}\n`] : ['application/json', JSON.stringify(body)];
    // The API server does not repeat a request that meets the closing of an idle connection, so no connection is ever left idle.
    response.writeHead(status, { 'content-type': type, connection: 'close' }).end(text);
  }

  async #reply(request: IncomingMessage): Promise<Reply> {
    const [path = ''] = (request.url ?? '').split('?', 1);
    if (request.method === 'GET' && path === '/ready') {
      const obstacle = this.#isStopping ? 'the controller is stopping' : this.#routes.findObstacle();
      return obstacle === undefined ? { status: 200, body: 'ready' } : { status: 503, body: obstacle };
    }
    const handler = request.method === 'POST' && path.startsWith('/') ? this.#routes.handlers[path] : undefined;
    if (handler === undefined) return { status: 404, body: 'no webhook has this method and path' };
    const review = parseReview((await readAnswer(request, MAX_REVIEW_BYTES, 'the review')).toString());
    return { status: 200, body: await answerReview(review, handler, this.#logger) };
  }
}
