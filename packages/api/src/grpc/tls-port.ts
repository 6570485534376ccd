import { createServer, type Server } from 'node:net';
import {
  createServer as createTlsServer,
  type SecureContext,
  type SecureContextOptions,
  type Server as TlsServer,
  type TLSSocket,
} from 'node:tls';
import { type Clock, type Logger, RateLimitedLog } from '@lictor/base';
import type { AgentTlsStore, RuntimeConfig } from '@lictor/config/internal';
import { loadTlsFiles, secureContextOptions, type TlsMaterial } from '@lictor/pki/tls';
import { Secret } from '@lictor/protocol/internal';
import type { HttpsIdentity } from '../contracts/index.ts';
import { refuseHandshake } from '../refuse-handshake.ts';

/**
 * A service that shares the TLS port under a server name of its own. It authenticates its callers itself: `verify_incoming` does not apply
 * to them, and they reach none of the agent's other services.
 */
export interface SniService {
  /** The certificate for a server name. Undefined when the name is not this service's. */
  secureContextFor(serverName: string): SecureContext | undefined;
  /** Takes a connection after its handshake, for example into a connection injector of grpc-js with insecure credentials. */
  accept(socket: TLSSocket): void;
}

export interface TlsPortDeps {
  readonly config: () => RuntimeConfig;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Notifies when the TLS files are reloaded. */
  readonly tls: Pick<AgentTlsStore, 'onChange'>;
  readonly httpsIdentity?: HttpsIdentity | undefined;
  readonly sniService?: SniService | undefined;
}

const HANDSHAKE_TIMEOUT_MS = 10_000;

/** The server of `ports.grpc_tls`. While it has no certificate, only handshakes for the `SniService` succeed. */
export function createTlsPort(deps: TlsPortDeps, accept: (socket: TLSSocket) => void): Server {
  const { config, clock, logger, httpsIdentity } = deps;
  const { verifyIncoming } = config().grpc.tls;
  let files: TlsMaterial = { caPems: [], certPem: '', keyPem: new Secret('') };
  const loadContext = (): SecureContextOptions => {
    const { tls, useAutoCert } = config().grpc;
    try {
      files = loadTlsFiles(tls, clock.now(), tls).material;
    } catch (error) {
      logger.error('the files of tls.grpc cannot be used', { error });
    }
    const issued = useAutoCert && files.certPem === '' ? httpsIdentity?.current() : undefined;
    return secureContextOptions(tls, issued === undefined ? files : { ...issued, caPems: [...files.caPems, ...issued.caPems] });
  };
  const log = new RateLimitedLog(logger, clock);
  let context = loadContext();
  const open = (): TlsServer => createHandshaker(context, { verifyIncoming, sniService: deps.sniService }, log, accept);
  // Most servers have this port open and never use it, so without a certificate TLS is set up for the first connection.
  let handshaker = context.cert === undefined ? undefined : open();
  const server = createServer({ noDelay: true }, (socket) => void (handshaker ??= open()).emit('connection', socket));
  const renew = (): void => {
    context = loadContext();
    if (handshaker !== undefined) handshaker.setSecureContext(context);
    else if (context.cert !== undefined) handshaker = open();
  };
  for (const source of [deps.tls, httpsIdentity]) if (source !== undefined) server.once('close', source.onChange(renew));
  return server;
}

/** Creates a TLS server that does not listen. It shakes hands on the connections that it is given, and passes the authorised ones on. */
function createHandshaker(
  context: SecureContextOptions,
  { verifyIncoming, sniService }: { readonly verifyIncoming: boolean } & Pick<TlsPortDeps, 'sniService'>,
  log: RateLimitedLog,
  accept: (socket: TLSSocket) => void,
): TlsServer {
  const server = createTlsServer({
    ...context,
    ALPNProtocols: ['h2'],
    SNICallback: (name, done) => done(null, sniService?.secureContextFor(name)),
    requestCert: verifyIncoming,
    // The server name decides whether a certificate is required, so the check follows the handshake.
    rejectUnauthorized: false,
    handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
  });
  server.on('tlsClientError', (error, socket) => refuseHandshake(socket, log, error));
  server.on('secureConnection', (socket) => {
    socket.on('error', () => socket.destroy());
    if (socket.servername && sniService?.secureContextFor(socket.servername) !== undefined) sniService.accept(socket);
    // Node reports a resumed session as authorised even when it never had a certificate.
    else if (!verifyIncoming || (socket.authorized && socket.getPeerX509Certificate() !== undefined)) accept(socket);
    else refuseHandshake(socket, log);
  });
  return server;
}
