import { lookup } from 'node:dns/promises';
import type { IncomingMessage } from 'node:http';
import { isIP, type LookupFunction } from 'node:net';
import { readAnswer, requestOutside, webProxyFor } from '@lictor/base/system';
import { tlsOptionsForUrl } from '@lictor/pki/internal';
import { bareHost, type OutboundNetwork } from './outbound.ts';

export const MAX_PROVIDER_ANSWER_BYTES = 1024 * 1024;

/** Lookups in progress by host. They are shared because each occupies a thread of the pool that also writes the Raft log. */
const lookups = new Map<string, Promise<readonly { readonly address: string }[]>>();

/** The machine's resolver and sockets, or its web proxy where the environment names one. */
export const systemNetwork: OutboundNetwork = {
  resolve: async (url) => {
    const host = bareHost(url);
    const found = lookups.get(host) ?? lookup(host, { all: true }).finally(() => lookups.delete(host));
    lookups.set(host, found);
    // A web proxy may know names that this machine does not.
    const entries = await (webProxyFor(url) === undefined ? found : found.catch(() => []));
    return entries.map(({ address }) => address);
  },

  exchange: async ({ url, headers, body, caPem }, addresses, signal) => {
    const tls = await tlsOptionsForUrl(url, caPem);
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      requestOutside(url, {
        method: body === undefined ? 'GET' : 'POST',
        headers: { 'user-agent': 'lictor', ...headers, ...(body !== undefined && { 'content-length': Buffer.byteLength(body) }) },
        lookup: fixedLookup(addresses),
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

function fixedLookup(addresses: readonly string[]): LookupFunction {
  const entries = addresses.map((address) => ({ address, family: isIP(address) }));
  const [first = ''] = addresses;
  // Sockets expect an asynchronous answer: an immediate failure to connect would find no listener.
  return (_host, { all }, callback) => void setImmediate(() => callback(null, all === true ? entries : first, isIP(first)));
}
