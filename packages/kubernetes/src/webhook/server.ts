import { once } from 'node:events';
import type { Server } from 'node:https';
import { type Clock, doneWithin, type HostPort, type Logger, messageOf, sleep } from '@lictor/base';
import { createPageServer, type PageReply, type PageRequest, readAnswer, startListening } from '@lictor/base/system';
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
  findUnreadyReason(): string | undefined;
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
    const options = { maxConnections: MAX_CONNECTIONS, timeoutMs: REQUEST_TIMEOUT_MS, tls: {} };
    this.#server = createPageServer((request) => this.#serve(request), options);
  }

  /** An empty host means all addresses of both families. @throws Error when the address is taken */
  async listen({ host, port }: HostPort): Promise<void> {
    await once(startListening(this.#server, { host, port }), 'listening');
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

  async #serve(request: PageRequest): Promise<PageReply> {
    const [status, body, headers] = await this.#reply(request).catch((error: unknown): PageReply => [400, `${messageOf(error)}\n`]);
    // The API server does not repeat a request that meets the closing of an idle connection, so no connection is ever left idle.
    return [status, body, { ...headers, connection: 'close' }];
  }

  async #reply({ message, path }: PageRequest): Promise<PageReply> {
    if (message.method === 'GET' && path === '/ready') {
      const obstacle = this.#isStopping ? 'the controller is stopping' : this.#routes.findUnreadyReason();
      return obstacle === undefined ? [200, 'ready\n'] : [503, `${obstacle}\n`];
    }
    const handler = message.method === 'POST' && path.startsWith('/') ? this.#routes.handlers[path] : undefined;
    if (handler === undefined) return [404, 'no webhook has this method and path\n'];
    const review = parseReview((await readAnswer(message, MAX_REVIEW_BYTES, 'the review')).toString());
    return [200, JSON.stringify(await answerReview(review, handler, this.#logger)), { 'content-type': 'application/json' }];
  }
}
