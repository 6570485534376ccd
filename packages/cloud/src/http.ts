import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { messageOf } from '@lictor/base';
import { lookupHost, readAnswer, requestOutside } from '@lictor/base/system';
import { MACHINE_TRUST, type Trust } from '@lictor/pki/internal';

/** A connection on which nothing moves for this long is closed. */
const IDLE_TIMEOUT_MS = 30_000;
/** The largest answer that is read into memory. */
export const MAX_ANSWER_BYTES = 16 * 1024 * 1024;

export interface CloudRequest {
  readonly url: URL;
  /** Default: POST with a body, and GET without one. */
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array | undefined;
  /** Default: the CAs of the machine. */
  readonly trust?: Trust;
  /** The name that the server's certificate must have. Default: the host of `url`. */
  readonly serverName?: string | undefined;
  /** Whether to bypass the web proxy, as requests to the machine's own metadata service must. */
  readonly isDirect?: boolean;
  readonly signal?: AbortSignal | undefined;
}

export interface CloudAnswer {
  readonly status: number;
  readonly text: string;
}

/** Sends a request, and resolves with the head of its answer. Redirects are not followed, because they would carry credentials elsewhere. */
export async function send(request: CloudRequest): Promise<IncomingMessage> {
  const { url, body, method = body === undefined ? 'GET' : 'POST', headers = {}, trust = MACHINE_TRUST, signal } = request;
  const isSecure = url.protocol === 'https:';
  const tls = isSecure ? await trust.loadOptionsFor(request.serverName || url.hostname) : {};
  const options = { ...tls, method, headers, timeout: IDLE_TIMEOUT_MS, ...(signal !== undefined && { signal }) };
  const outgoing = request.isDirect
    ? (isSecure ? httpsRequest : httpRequest)(url, { ...options, agent: false, lookup: lookupHost })
    : requestOutside(url, options);
  return new Promise((resolve, reject) => {
    let answer: IncomingMessage | undefined;
    outgoing
      .on('response', (response) => resolve((answer = response)))
      .on('timeout', () => (answer ?? outgoing).destroy(silence(url)))
      .on('error', reject)
      .on('close', () => reject(new Error('the connection was closed without an answer')))
      .end(body);
  });
}

/** Sends a request, and reads its whole answer. @throws Error that names the host */
export async function exchange(request: CloudRequest): Promise<CloudAnswer> {
  try {
    const response = await send(request);
    return { status: response.statusCode ?? 0, text: (await readAnswer(response, MAX_ANSWER_BYTES)).toString() };
  } catch (error) {
    throw new Error(`${request.url.host}: ${messageOf(request.signal?.aborted ? request.signal.reason : error)}`, { cause: error });
  }
}

/** Parses the address of a service, which means HTTPS when it has no scheme. The error omits the address, which may contain a password. */
export function parseEndpoint(address: string, what: string): URL {
  const url = URL.parse(address.includes('://') ? address : `https://${address}`);
  if (url === null || !/^https?:$/.test(url.protocol)) throw new Error(`invalid ${what}: expected an HTTP or HTTPS address`);
  return url;
}

/** The code makes the AWS SDK repeat the request. */
function silence(url: URL): Error {
  return Object.assign(new Error(`${url.host} has sent nothing for ${IDLE_TIMEOUT_MS / 1000} s`), { code: 'ETIMEDOUT' });
}
