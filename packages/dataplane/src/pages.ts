import { once } from 'node:events';
import { createServer, type IncomingMessage, request as httpRequest, type RequestListener } from 'node:http';
import { createServer as createTlsServer, request as httpsRequest } from 'node:https';
import type { TlsOptions } from 'node:tls';
import { type HostPort, messageOf } from '@lictor/base';
import { readAnswer } from '@lictor/base/system';
import { tlsOptionsForUrl } from '@lictor/pki/internal';

const READ_TIMEOUT_MS = 10_000;
const MAX_PAGE_BYTES = 64 * 1024 * 1024;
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
  const server = tls === undefined ? createServer(REQUEST_LIMITS, respond) : createTlsServer({ ...tls, ...REQUEST_LIMITS }, respond);
  server.maxConnections = MAX_CONNECTIONS;
  await once(server.listen(address.port, address.host), 'listening');
  // A later error is a failed accept, which the client notices.
  server.on('error', () => undefined);
  return () => server.close().closeAllConnections();
}

/** Fetches a text by HTTP or HTTPS, without following redirects or using a web proxy. @throws Error for a status other than 2xx */
export async function readPage(address: string, method: 'GET' | 'POST' = 'GET'): Promise<string> {
  const url = new URL(address);
  const options = { ...(await tlsOptionsForUrl(url)), method, agent: false, signal: AbortSignal.timeout(READ_TIMEOUT_MS) };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, options, resolve).on('error', reject).end();
  });
  const page = await readAnswer(response, MAX_PAGE_BYTES);
  const { statusCode = 0 } = response;
  if (statusCode < 200 || statusCode > 299) throw new Error(`status ${statusCode}`);
  return page.toString();
}
