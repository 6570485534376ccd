import { type IncomingMessage, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { lookupHost, readAnswer } from '@lictor/base/system';
import { tlsOptionsForUrl } from '@lictor/pki/internal';

const READ_TIMEOUT_MS = 10_000;
const MAX_PAGE_BYTES = 64 * 1024 * 1024;

/** Fetches a text by HTTP or HTTPS, without following redirects or using a web proxy. @throws Error for a status other than 2xx */
export async function readPage(address: string, method: 'GET' | 'POST' = 'GET'): Promise<string> {
  const url = new URL(address);
  const options = {
    ...(await tlsOptionsForUrl(url)),
    method,
    agent: false,
    lookup: lookupHost,
    signal: AbortSignal.timeout(READ_TIMEOUT_MS),
  };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, options, resolve).on('error', reject).end();
  });
  const page = await readAnswer(response, MAX_PAGE_BYTES);
  const { statusCode = 0 } = response;
  if (statusCode < 200 || statusCode > 299) throw new Error(`status ${statusCode}`);
  return page.toString();
}
