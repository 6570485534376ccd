import type { IncomingMessage } from 'node:http';
import { lookupWith, readAnswer, requestOutside, resolveHost, webProxyFor } from '@lictor/base/system';
import { tlsOptionsForUrl } from '@lictor/pki/internal';
import { bareHost, type OutboundNetwork } from './outbound.ts';

export const MAX_PROVIDER_ANSWER_BYTES = 1024 * 1024;

/** The machine's resolver and sockets, or its web proxy where the environment names one. */
export const systemNetwork: OutboundNetwork = {
  resolve: async (url) => {
    const found = resolveHost(bareHost(url));
    // A web proxy may know names that this machine does not.
    return webProxyFor(url) === undefined ? found : found.catch(() => []);
  },

  exchange: async ({ url, headers, body, caPem }, addresses, signal) => {
    const tls = await tlsOptionsForUrl(url, caPem);
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      requestOutside(url, {
        method: body === undefined ? 'GET' : 'POST',
        headers: { 'user-agent': 'lictor', ...headers, ...(body !== undefined && { 'content-length': Buffer.byteLength(body) }) },
        lookup: lookupWith(async () => addresses),
        ...tls,
        signal,
      })
        .on('response', resolve)
        .on('error', reject)
        .on('close', () => reject(new Error('the connection was closed without an answer')))
        .end(body);
    });
    const answer = await readAnswer(response, MAX_PROVIDER_ANSWER_BYTES);
    return { status: response.statusCode ?? 0, headers: response.headers, body: answer.toString() };
  },
};
