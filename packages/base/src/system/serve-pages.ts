import { once } from 'node:events';
import type { IncomingMessage, OutgoingHttpHeaders, Server, ServerResponse } from 'node:http';
import type { Server as HttpsServer } from 'node:https';
import { pipeline } from 'node:stream';
import type { TlsOptions } from 'node:tls';
import type { HostPort } from '../host-port.ts';
import { messageOf } from '../unknown.ts';
import { startListening } from './network/listen.ts';

export interface PageRequest {
  readonly path: string;
  readonly query: URLSearchParams;
  readonly message: IncomingMessage;
  /** Aborts when the client has gone. */
  readonly signal: AbortSignal;
}

/** The body is plain text unless a header says otherwise. The names of headers are in lower case. */
export type PageReply = readonly [status: number, body: string | AsyncIterable<string>, headers?: OutgoingHttpHeaders];

type PageHandler = (request: PageRequest) => PageReply | Promise<PageReply>;

interface PageServerOptions {
  readonly maxConnections: number;
  /** The time for a handshake, and for a whole request to arrive. Default: 5 s. */
  readonly timeoutMs?: number;
  readonly tls?: TlsOptions | undefined;
}

/** Returns the text of a page. The signal aborts when the client has gone. */
export type Page = (signal: AbortSignal) => Promise<string>;

/** A page throws this for the status 503. Every other error gives 500. */
export class Unavailable extends Error {}

/** Creates the small server of an admin, metrics, profile or webhook port. Its owner makes it listen. */
export function createPageServer(handler: PageHandler, options: PageServerOptions & { readonly tls: TlsOptions }): HttpsServer;
export function createPageServer(handler: PageHandler, options: PageServerOptions): Server;
export function createPageServer(handler: PageHandler, { maxConnections, timeoutMs = 5000, tls }: PageServerOptions): Server {
  const limits = { requestTimeout: timeoutMs, headersTimeout: timeoutMs, connectionsCheckingInterval: timeoutMs };
  // Every command loads this file, and few of them need these modules.
  const server: Server =
    tls === undefined
      ? process.getBuiltinModule('node:http').createServer(limits)
      : process.getBuiltinModule('node:https').createServer({ ...tls, ...limits, handshakeTimeout: timeoutMs });
  server.maxConnections = maxConnections;
  return server.on('request', (message, response) => void respond(handler, message, response));
}

/** Starts a server that answers each path with the text of its page. @returns the function that stops the server */
export async function servePages(address: HostPort, pages: ReadonlyMap<string, Page>, tls?: TlsOptions): Promise<() => void> {
  const handler: PageHandler = async ({ path, signal }) => {
    const page = pages.get(path);
    return page === undefined ? [404, 'not found\n'] : [200, await page(signal)];
  };
  const server = createPageServer(handler, { maxConnections: 1024, tls });
  await once(startListening(server, address), 'listening');
  // A later error is a failed accept, which the client notices.
  server.on('error', () => undefined);
  return () => server.close().closeAllConnections();
}

async function respond(handler: PageHandler, message: IncomingMessage, response: ServerResponse): Promise<void> {
  const send = ([status, body, headers]: PageReply): void => {
    response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8', ...headers });
    if (typeof body === 'string') response.end(body);
    else pipeline(body, response, () => undefined);
  };
  const [path = '', query] = (message.url ?? '').split('?', 2);
  const gone = new AbortController();
  response.once('close', () => gone.abort());
  try {
    send(await handler({ path, query: new URLSearchParams(query), message, signal: gone.signal }));
  } catch (error) {
    send([error instanceof Unavailable ? 503 : 500, `${messageOf(error)}\n`]);
  }
}
