import { createServer, type SecureContext, type SecureContextOptions, type Server, type TLSSocket } from 'node:tls';
import type { AgentTlsStore, RuntimeConfig } from '@lictor/config';
import { loadTlsFiles, secureContextOptions, type TlsMaterial } from '@lictor/pki/tls';
import { type Clock, type Logger, Secret } from '@lictor/protocol';
import type { HttpsIdentity } from '../contracts/index.ts';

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
  const { config, clock, logger, httpsIdentity, sniService } = deps;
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
  const server = createServer({
    ...loadContext(),
    ALPNProtocols: ['h2'],
    SNICallback: (name, done) => done(null, sniService?.secureContextFor(name)),
    requestCert: verifyIncoming,
    // The server name decides whether a certificate is required, so the check follows the handshake.
    rejectUnauthorized: false,
    handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
    noDelay: true,
  });
  server.on('tlsClientError', (_error, socket) => socket.destroy());
  server.on('secureConnection', (socket) => {
    socket.on('error', () => socket.destroy());
    if (socket.servername && sniService?.secureContextFor(socket.servername) !== undefined) sniService.accept(socket);
    // Node reports a resumed session as authorised even when it never had a certificate.
    else if (!verifyIncoming || (socket.authorized && socket.getPeerX509Certificate() !== undefined)) accept(socket);
    else socket.destroy();
  });
  const renew = (): void => server.setSecureContext(loadContext());
  for (const source of [deps.tls, httpsIdentity]) if (source !== undefined) server.once('close', source.onChange(renew));
  return server;
}
