import { once } from 'node:events';
import { createServer, type IncomingMessage, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { type HostPort, messageOf } from '@lictor/base';
import { readAnswer } from '@lictor/base/system';
import { tlsOptionsForUrl } from '@lictor/pki/internal';

const READ_TIMEOUT_MS = 10_000;
const MAX_PAGE_BYTES = 64 * 1024 * 1024;

/** Starts an HTTP server that answers each path with the text of its function. @returns the function that stops the server */
export async function servePages(address: HostPort, pages: ReadonlyMap<string, () => Promise<string>>): Promise<() => void> {
  const server = createServer(({ url = '' }, response) => {
    const answer = (status: number, text: string): void =>
      void response.writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8' }).end(text);
    const page = pages.get(url.replace(/\?.*/, ''));
    if (page === undefined) return answer(404, 'not found\n');
    page().then(
      (text) => answer(200, text),
      (error: unknown) => answer(500, `${messageOf(error)}\n`),
    );
  });
  await once(server.listen(address.port, address.host), 'listening');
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
