import { createServer as createHttpServer, type RequestListener, type Server as HttpServer, type ServerOptions } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import { type Clock, type Logger, RateLimitedLog } from '@lictor/base';
import { plainSocketOf } from '@lictor/base/system';
import type { AgentTlsStore, ListenAddress, RuntimeConfig } from '@lictor/config/internal';
import { secureContextOptions } from '@lictor/pki/tls';
import type { HttpsIdentity } from '../contracts/index.ts';
import { listenOn } from '../listen.ts';
import { refuseHandshake } from '../refuse-handshake.ts';
import { HEADERS_TIMEOUT_MS, KEEP_ALIVE_TIMEOUT_MS, REQUEST_TIMEOUT_MS } from './exchange.ts';
import { isLongUploadTimeout } from './request/long-upload.ts';

/** The address that a server is bound to. A configured port of 0 is replaced by the real one. */
export interface BoundAddress {
  readonly scheme: 'http' | 'https';
  readonly host?: string;
  readonly port?: number;
  readonly socketPath?: string;
}

/** The certificates and CAs for HTTPS: the configured files and, when they name no certificate, the identity from the servers. */
export interface HttpsCertificates {
  readonly files: AgentTlsStore;
  readonly identity: HttpsIdentity | undefined;
}

export interface HttpsOptions extends HttpsCertificates {
  readonly offersHttp2: boolean;
}

export interface Listener {
  readonly server: HttpServer;
  readonly address: BoundAddress;
}

/** Go allows 1 MiB. No request of the API needs more than this (docs/reference/http.md). */
const DEFAULT_MAX_HEADER_BYTES = 65_536;
const CLIENT_ERRORS: Readonly<Record<string, string>> = {
  HPE_HEADER_OVERFLOW: '431 Request Header Fields Too Large',
  ERR_HTTP_REQUEST_TIMEOUT: '408 Request Timeout',
};

export async function openListeners(
  config: () => RuntimeConfig,
  onRequest: RequestListener,
  prepare: (server: HttpServer) => void,
  https: HttpsOptions,
  { logger, clock }: { readonly logger: Logger; readonly clock: Clock },
): Promise<Listener[]> {
  const log = new RateLimitedLog(logger, clock);
  const open: Listener[] = [];
  const listen = async (server: HttpServer, scheme: 'http' | 'https', address: ListenAddress): Promise<void> => {
    prepare(server);
    open.push({ server, address: { scheme, ...(await listenOn(server, address, logger)) } });
  };
  try {
    for (const address of config().httpListen) await listen(createPlain(config(), onRequest), 'http', address);
    for (const address of config().httpsListen) await listen(createTls(config, onRequest, https, log), 'https', address);
  } catch (error) {
    for (const { server } of open) server.close();
    throw error;
  }
  return open;
}

function createPlain(config: RuntimeConfig, onRequest: RequestListener): HttpServer {
  return configure(createHttpServer(serverOptions(config), onRequest));
}

function createTls(config: () => RuntimeConfig, onRequest: RequestListener, https: HttpsOptions, log: RateLimitedLog): HttpServer {
  const { http } = config();
  const server = createHttpsServer(
    {
      ...serverOptions(config()),
      ...secureContext(config(), https),
      ALPNProtocols: https.offersHttp2 ? ['h2', 'http/1.1'] : ['http/1.1'],
      requestCert: http.verifyIncoming,
      rejectUnauthorized: http.verifyIncoming,
      handshakeTimeout: http.handshakeTimeoutMs,
    },
    onRequest,
  );
  server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
    if (error.code === 'ERR_SSL_HTTP_REQUEST') answerPlainRequest(socket);
    else refuseHandshake(socket, log, error);
  });
  const renew = (): void => server.setSecureContext(secureContext(config(), https));
  const unsubscribers = [https.files.onChange(renew), https.identity?.onChange(renew)];
  server.once('close', () => {
    for (const unsubscribe of unsubscribers) unsubscribe?.();
  });
  return configure(server);
}

/** Tells a client that speaks plain HTTP why it gets no answer, as Go's server does. */
function answerPlainRequest(socket: TLSSocket): void {
  const plain = plainSocketOf(socket);
  plain?.on('error', () => undefined);
  plain?.end('HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n');
  socket.destroy();
}

/** Without a certificate the port is open and every handshake fails, as in Consul. */
function secureContext({ http }: RuntimeConfig, { files, identity }: HttpsCertificates): SecureContextOptions {
  const own = files.https;
  if (own.certPem !== '' || identity === undefined) return secureContextOptions(http, own);
  const { certPem, keyPem, caPems } = identity.current();
  return secureContextOptions(http, { certPem, keyPem, caPems: [...own.caPems, ...caPems] });
}

export function maxHeaderBytesOf({ http }: RuntimeConfig): number {
  return http.maxHeaderBytes > 0 ? http.maxHeaderBytes : DEFAULT_MAX_HEADER_BYTES;
}

function serverOptions(config: RuntimeConfig): ServerOptions {
  return {
    maxHeaderSize: maxHeaderBytesOf(config),
    requestTimeout: REQUEST_TIMEOUT_MS,
    headersTimeout: HEADERS_TIMEOUT_MS,
    keepAliveTimeout: KEEP_ALIVE_TIMEOUT_MS,
    noDelay: true,
    insecureHTTPParser: false,
    joinDuplicateHeaders: false,
  };
}

function configure<S extends HttpServer>(server: S): S {
  server.timeout = 0;
  // Without this undocumented property, Node drops the answer when the client closes its sending side.
  Object.assign(server, { httpAllowHalfOpen: true });
  server.maxRequestsPerSocket = 0;
  server.on('clientError', (error: NodeJS.ErrnoException, socket) => {
    if (isLongUploadTimeout(error, socket)) return;
    if (!socket.writable || error.code === 'ECONNRESET') {
      socket.destroy();
      return;
    }
    const status = CLIENT_ERRORS[error.code ?? ''] ?? '400 Bad Request';
    const head = 'Content-Type: text/plain; charset=utf-8\r\nX-Content-Type-Options: nosniff\r\nConnection: close';
    socket.end(`HTTP/1.1 ${status}\r\n${head}\r\n\r\n${status}`);
    // Node reports a timeout only once, so a client that never closes its side would keep the connection forever.
    if (error.code === 'ERR_HTTP_REQUEST_TIMEOUT') socket.once('finish', () => socket.destroy());
  });
  return server;
}
