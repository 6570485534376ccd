import { Agent as HttpAgent, type AgentOptions, type ClientRequest, type IncomingMessage, request as httpRequest } from 'node:http';
import type { Socket } from 'node:net';
import { pipeline, Readable } from 'node:stream';
import { messageOf } from '@lictor/base';
import { forwardThrough, lookupHost, tunnelThrough, webProxyFor } from '@lictor/base/system';
import type { Address } from './address.ts';
import { ConfigurationError, TransportError } from './errors.ts';
import { codeOf, goTransportMessage, isConnectFailure } from './go-errors.ts';
import type { TlsConnectOptions } from './tls.ts';

export type Method = 'GET' | 'PUT' | 'POST' | 'DELETE';

export interface HttpRequest {
  readonly method: Method;
  /** The escaped path with the query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array | Readable;
  readonly signal?: AbortSignal;
}

export interface HttpResponse {
  readonly status: number;
  /** Returns a header by its lower-case name: its first value, or an empty string when it is absent. */
  readonly header: (name: string) => string;
  readonly body: Readable;
}

/** Sends requests to one agent. */
export interface Transport {
  send(request: HttpRequest): Promise<HttpResponse>;
  close(): Promise<void>;
}

/** Only printable ASCII is allowed, so that a path cannot split a request (CVE-2018-12116). */
const SAFE_PATH = /^\/[\x21-\x7e]*$/;
const HEADER_NAME = /^[a-z0-9-]{1,64}$/;
const HEADER_VALUE = /^[\t\x20-\x7e\x80-\xff]*$/;

/** The connect timeout of Go's default dialer. */
const CONNECT_TIMEOUT_MS = 30_000;
const METHODS: ReadonlySet<string> = new Set<Method>(['GET', 'PUT', 'POST', 'DELETE']);

/**
 * Creates a transport with persistent connections for one address and one TLS identity; connections are never shared between identities.
 * Redirects are returned and not followed, so that a token cannot be sent elsewhere. Only connecting has a timeout: blocking queries last
 * minutes, and callers pass a signal.
 */
export function createTransport(address: Address, tls: TlsConnectOptions, webProxy = true): Transport {
  const proxy = webProxy ? proxyOf(address) : undefined;
  const { agent, open } = connector(address, tls, proxy);
  let closes = 0;
  return {
    send: async (request) => {
      validate(request);
      const closesBefore = closes;
      try {
        const message = await exchange(request, open, () => closes > closesBefore);
        return { status: message.statusCode ?? 0, header: (name) => firstValue(message, name), body: message };
      } catch (error) {
        throw asTransportError(error, request, address, proxy);
      }
    },
    close: () => {
      closes++;
      agent.destroy();
      return Promise.resolve();
    },
  };
}

type Open = (request: HttpRequest) => ClientRequest;

interface Connector {
  readonly agent: HttpAgent;
  readonly open: Open;
}

/** Chooses the web proxy from HTTP_PROXY, HTTPS_PROXY and NO_PROXY, as Go clients do. @throws ConfigurationError */
function proxyOf({ origin, socketPath }: Address): URL | undefined {
  try {
    return socketPath === undefined ? webProxyFor(new URL(origin)) : undefined;
  } catch (error) {
    throw new ConfigurationError(messageOf(error), { cause: error });
  }
}

function connector({ origin, socketPath }: Address, tls: TlsConnectOptions, proxy: URL | undefined): Connector {
  const url = new URL(origin);
  const target = socketPath === undefined ? { host: url.hostname.replace(/^\[|\]$/g, ''), port: url.port } : { socketPath };
  const options: AgentOptions = { keepAlive: true, lookup: lookupHost };
  if (url.protocol === 'https:') {
    // TLS is loaded on demand, because loading it takes longer than a short command.
    const https = process.getBuiltinModule('node:https');
    const agent = new https.Agent({ ...options, ...tls, ...(proxy !== undefined && tunnelThrough(proxy)) });
    return {
      agent,
      open: ({ method, path, headers, signal }) => https.request({ agent, ...target, ...tls, method, path, headers, signal }),
    };
  }
  if (proxy === undefined) {
    const agent = new HttpAgent(options);
    return { agent, open: ({ method, path, headers, signal }) => httpRequest({ agent, ...target, method, path, headers, signal }) };
  }
  const { Agent, request } = process.getBuiltinModule(proxy.protocol === 'https:' ? 'node:https' : 'node:http');
  const agent = new Agent(options);
  return {
    agent,
    open: ({ method, path, headers, signal }) => request({ agent, method, signal, ...forwardThrough(proxy, url.host, path, headers) }),
  };
}

/** Sends a request. A read is repeated when the agent had just closed its idle connection, but not when this side has closed it. */
async function exchange(request: HttpRequest, open: Open, isClosed: () => boolean): Promise<IncomingMessage> {
  for (;;) {
    const sent = open(request);
    try {
      return await response(sent, request.body);
    } catch (error) {
      const isStale = sent.reusedSocket && isReset(error) && request.method === 'GET' && !request.signal?.aborted;
      if (!isStale || isClosed()) throw error;
    }
  }
}

function response(sent: ClientRequest, body: HttpRequest['body']): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    sent.on('error', reject);
    sent.once('response', resolve);
    sent.once('upgrade', (_message, socket) => {
      socket.destroy();
      reject(new Error('the answer switches protocols'));
    });
    // `close` is always the last event, so it settles the promise when no other event has.
    sent.once('close', () => reject(new Error('closed without an answer')));
    sent.once('socket', (socket) => limitConnecting(sent, socket));
    if (body instanceof Readable) pipeline(body, sent, (error) => error && reject(error));
    else sent.end(body);
  });
}

function limitConnecting(sent: ClientRequest, socket: Socket): void {
  if (!socket.connecting) return;
  socket.setTimeout(CONNECT_TIMEOUT_MS);
  const onTimeout = (): void => void sent.destroy(Object.assign(new Error('connect timed out'), { code: 'ETIMEDOUT' }));
  socket.once('timeout', onTimeout);
  socket.once('encrypted' in socket ? 'secureConnect' : 'connect', () => {
    socket.off('timeout', onTimeout);
    socket.setTimeout(0);
  });
}

function firstValue({ rawHeaders }: IncomingMessage, name: string): string {
  for (let position = 0; position < rawHeaders.length; position += 2) {
    if (rawHeaders[position]?.toLowerCase() === name) return rawHeaders[position + 1] ?? '';
  }
  return '';
}

function validate(request: HttpRequest): void {
  if (!METHODS.has(request.method)) throw new ConfigurationError(`invalid method ${JSON.stringify(request.method)}`);
  if (!SAFE_PATH.test(request.path)) throw new ConfigurationError(`invalid request path ${JSON.stringify(request.path)}`);
  for (const [name, value] of Object.entries(request.headers)) {
    if (!HEADER_NAME.test(name) || !HEADER_VALUE.test(value)) throw new ConfigurationError(`invalid value for header ${name}`);
  }
}

/** Converts a failure of the network, or an abort by the caller, to a TransportError. */
export function asTransportError(error: unknown, request: HttpRequest, address: Address, proxy?: URL): TransportError {
  if (error instanceof TransportError) return error;
  const reason: unknown = request.signal?.aborted ? request.signal.reason : undefined;
  if (reason instanceof TransportError) return reason;
  const kind = reason === undefined ? (isConnectFailure(error) ? 'connect' : 'broken') : 'cancelled';
  return new TransportError(kind, goTransportMessage(error, kind, request, dialledAs(address, proxy)), error);
}

/** Returns the address that error messages name, which is the proxy's if there is one. */
function dialledAs(address: Address, proxy: URL | undefined): Address & { readonly isProxy: boolean } {
  return { ...address, ...(proxy !== undefined && { display: proxy.host }), isProxy: proxy !== undefined };
}

function isReset(error: unknown): boolean {
  return codeOf(error) === 'ECONNRESET' || codeOf(error) === 'EPIPE';
}
