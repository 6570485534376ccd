import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import type { TlsOptions } from 'node:tls';
import { messageOf } from '../unknown.ts';
import type { HostPort } from '../host-port.ts';

const MAX_CONNECTIONS = 1024;
const REQUEST_LIMITS = { requestTimeout: 5000, headersTimeout: 5000, connectionsCheckingInterval: 5000 };

/** Returns the text of a page. The signal aborts when the client has gone. */
export type Page = (signal: AbortSignal) => Promise<string>;

/** A page throws this for the status 503. Every other error gives 500. */
export class Unavailable extends Error {}

/** Starts an HTTP server that answers each path with the text of its page. @returns the function that stops the server */
export async function servePages(address: HostPort, pages: ReadonlyMap<string, Page>, tls?: TlsOptions): Promise<() => void> {
  const respond: RequestListener = ({ url = '' }, response) => {
    const answer = (status: number, text: string): void =>
      void response.writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8' }).end(text);
    const page = pages.get(url.replace(/\?.*/, ''));
    if (page === undefined) return answer(404, 'not found\n');
    const gone = new AbortController();
    response.once('close', () => gone.abort());
    page(gone.signal).then(
      (text) => answer(200, text),
      (error: unknown) => answer(error instanceof Unavailable ? 503 : 500, `${messageOf(error)}\n`),
    );
  };
  // Every command loads this file, and few of them need these modules.
  const server =
    tls === undefined
      ? process.getBuiltinModule('node:http').createServer(REQUEST_LIMITS, respond)
      : process.getBuiltinModule('node:https').createServer({ ...tls, ...REQUEST_LIMITS }, respond);
  server.maxConnections = MAX_CONNECTIONS;
  await once(server.listen(address.port, address.host), 'listening');
  // A later error is a failed accept, which the client notices.
  server.on('error', () => undefined);
  return () => server.close().closeAllConnections();
}
