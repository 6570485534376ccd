import { createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type Server as TlsServer, type TLSSocket } from 'node:tls';
import type { Timer } from '@lictor/protocol';
import { authenticate, type AuthenticatedPeer, boundPort, type Credentials, listen, SocketEnd } from '@lictor/traffic';
import { RateLimitedLog } from '../observe/rate-limited-log.ts';
import { TUNNEL_PROTOCOL } from '../tunnel/frame.ts';
import { detectTls } from './first-byte.ts';
import { callerOf, type ListenerContext, serveInbound } from './serve.ts';
import { refuseTunnel, serveTunnel, type TunnelServer } from './tunnel-server.ts';

export interface PublicListenerOptions {
  readonly host: string;
  readonly port: number;
  /** Limits open TCP connections, tunnels and unfinished handshakes included. */
  readonly maxConnections: number;
  handshakeTimeoutMs(): number;
}

/** Limits unfinished handshakes, and with them the memory that unauthenticated peers can use. */
const MAX_HANDSHAKES = 1024;
/** Callers close idle tunnels after 60 s. This limit is longer, so that the callee closes only what a caller forgot. */
const TUNNEL_IDLE_MS = 150_000;
/** In permissive mode, a caller of a TCP service that is silent for this long waits for the server to speak first. */
const SILENCE_MS = 1000;

/** Node's longest timer, 24 days. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** Accepts mTLS connections for the local service. A failure closes only the connection that it happened on. */
export class PublicListener {
  readonly #options: PublicListenerOptions;
  readonly #context: ListenerContext;
  readonly #credentials: () => Credentials | undefined;
  readonly #server: Server;
  /** It does not listen itself, because in permissive mode it gets only some of the connections. */
  readonly #tls: TlsServer;
  readonly #sockets = new Set<Socket>();
  /** Timers by remote address, because TLS events name the TLS socket and not the TCP one. */
  readonly #handshakes = new Map<string, Timer>();
  readonly #tunnels = new Set<TunnelServer>();
  readonly #rateLimitedLog: RateLimitedLog;

  constructor(options: PublicListenerOptions, context: ListenerContext, credentials: () => Credentials | undefined) {
    this.#options = options;
    this.#context = context;
    this.#credentials = credentials;
    this.#rateLimitedLog = new RateLimitedLog(context.logger, context.clock);
    this.#server = createServer({ noDelay: true }, (socket) => this.accept(socket));
    this.#tls = createTlsServer({
      // `authenticate` verifies the certificate after the handshake, so that the peer can be told why it is refused. With
      // `rejectUnauthorized: true` Node would close the connection without a reason.
      requestCert: true,
      rejectUnauthorized: false,
      // Node's own timeout is off (0 would mean two minutes): the timer in `accept` follows the configuration and logs the peer.
      handshakeTimeout: MAX_TIMER_MS,
      ALPNCallback: ({ protocols }) => chooseProtocol(protocols, context.http.alpn),
      ...credentials()?.tls,
    });
    this.#tls.on('secureConnection', (socket) => this.#onSecure(socket));
    this.#tls.on('tlsClientError', (error, socket) => this.#onHandshakeFailed(error, socket));
  }

  /** Resolves when it accepts connections. @throws the error of listen(2) */
  listen(): Promise<void> {
    return listen(this.#server, this.#options, this.#context.logger);
  }

  get port(): number {
    return boundPort(this.#server, this.#options.port);
  }

  /** Uses the new credentials for new connections and retires open tunnels. Open streams continue. */
  credentialsChanged(credentials: Credentials): void {
    this.#tls.setSecureContext(credentials.tls);
    for (const tunnel of this.#tunnels) tunnel.retire();
  }

  /** Closes the idle tunnels of peers that are denied now. Their next stream would be refused anyway. */
  closeIdleTunnels(isDenied: (peer: AuthenticatedPeer) => boolean): void {
    for (const tunnel of this.#tunnels) if (tunnel.idleSinceMs() !== undefined && isDenied(tunnel.peer)) tunnel.end();
  }

  /** Closes tunnels that have been idle for too long. Called every few seconds. */
  tick(): void {
    const nowMs = this.#context.clock.monotonic();
    for (const tunnel of this.#tunnels) if (nowMs - (tunnel.idleSinceMs() ?? nowMs) > TUNNEL_IDLE_MS) tunnel.end();
  }

  /** Stops accepting connections and streams. Open streams continue. */
  stopAccepting(): void {
    this.#server.close();
    for (const tunnel of this.#tunnels) tunnel.retire();
  }

  /** Closes the listener and all of its connections at once. */
  close(): void {
    this.#server.close();
    for (const timer of this.#handshakes.values()) timer.cancel();
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Serves a connection of its own server, or one that a gateway has accepted. */
  accept(socket: Socket): void {
    socket.on('error', () => undefined);
    const refusal = this.#reasonToRefuse();
    if (refusal !== undefined) {
      socket.destroy();
      this.#rateLimitedLog.error('connection refused', { error: refusal });
      return;
    }
    const key = addressOf(socket);
    this.#sockets.add(socket);
    this.#handshakes.set(
      key,
      this.#context.clock.setTimer(this.#options.handshakeTimeoutMs(), () => {
        this.#rateLimitedLog.error('TLS handshake failed', {
          error: `no handshake within ${this.#options.handshakeTimeoutMs()} ms`,
          from: key,
        });
        socket.destroy();
      }),
    );
    socket.once('close', () => {
      this.#sockets.delete(socket);
      this.#endHandshake(key);
    });
    if (this.#context.isPermissive()) this.#serveEither(socket, key);
    else this.#tls.emit('connection', socket);
  }

  #serveEither(socket: Socket, key: string): void {
    const context = this.#context;
    detectTls(socket, context.clock, context.http.isEnabled ? undefined : SILENCE_MS, (isTls) => {
      // The mode may have become strict while the caller was silent.
      if (isTls || !context.isPermissive()) {
        this.#tls.emit('connection', socket);
        return;
      }
      this.#endHandshake(key);
      socket.allowHalfOpen = true;
      context.reportPlaintextCaller(socket.remoteAddress ?? '');
      this.#serveConnection(socket, undefined);
    });
  }

  #reasonToRefuse(): string | undefined {
    const credentials = this.#credentials();
    if (credentials === undefined) return 'no certificate yet';
    if (credentials.notAfterMs <= this.#context.clock.now())
      return `own certificate expired ${new Date(credentials.notAfterMs).toISOString()}`;
    if (this.#sockets.size >= this.#options.maxConnections) return `${this.#options.maxConnections} connections are open`;
    if (this.#handshakes.size >= MAX_HANDSHAKES) return `${MAX_HANDSHAKES} handshakes are unfinished`;
    return undefined;
  }

  #onSecure(socket: TLSSocket): void {
    // Half-closes are allowed only after the handshake: a peer that closes its half during the handshake has gone.
    socket.allowHalfOpen = true;
    socket.on('error', () => undefined);
    const remoteAddress = addressOf(socket);
    this.#endHandshake(remoteAddress);
    const credentials = this.#credentials();
    if (credentials === undefined) {
      socket.destroy();
      return;
    }
    const peer = authenticate(socket, credentials, this.#context.clock.now());
    const isTunnel = socket.alpnProtocol === TUNNEL_PROTOCOL;
    if (!peer.ok) {
      this.#context.stats.refused();
      this.#rateLimitedLog.error('failed TLS verification', { error: peer.reason, from: remoteAddress });
      if (isTunnel) refuseTunnel(socket, peer.reason, this.#context);
      else socket.destroy();
      return;
    }
    if (isTunnel) this.#serveTunnel(socket, peer);
    else this.#serveConnection(socket, peer);
  }

  #serveTunnel(socket: TLSSocket, peer: AuthenticatedPeer): void {
    const tunnel = serveTunnel(socket, peer, this.#context, this.#credentials, () => this.#tunnels.delete(tunnel));
    this.#tunnels.add(tunnel);
  }

  /** Serves a connection that carries a single stream, as Consul's proxies, Envoy and native applications open them. */
  #serveConnection(socket: Socket, peer: AuthenticatedPeer | undefined): void {
    socket.pause();
    serveInbound(
      {
        transport: peer === undefined ? 'plaintext' : 'tls',
        caller: callerOf(socket, peer),
        accept: () => (socket.destroyed ? undefined : new SocketEnd(socket)),
        acceptHttp: () => socket,
        refuse: () => socket.destroy(),
      },
      this.#context,
    );
  }

  #onHandshakeFailed(error: Error, socket: TLSSocket): void {
    socket.on('error', () => undefined);
    socket.destroy();
    // The agent's TCP health check does this every ten seconds, so it is not worth an error line.
    if ('code' in error && error.code === 'ECONNRESET') this.#context.logger.debug('peer hung up during the TLS handshake');
    else this.#rateLimitedLog.error('TLS handshake failed', { error: error.message, from: addressOf(socket) });
  }

  #endHandshake(key: string): void {
    this.#handshakes.get(key)?.cancel();
    this.#handshakes.delete(key);
  }
}

/**
 * Chooses the tunnel when the peer offers it, as Lictor's sidecars do. Other peers offer the application's protocol: accept the service's
 * own, HTTP/1.1 or else their first offer, because Node would otherwise refuse the connection.
 */
function chooseProtocol(protocols: readonly string[], own: string): string | undefined {
  return [TUNNEL_PROTOCOL, own, 'http/1.1'].find((protocol) => protocols.includes(protocol)) ?? protocols[0];
}

function addressOf(socket: Socket): string {
  return `${socket.remoteAddress ?? ''}:${socket.remotePort ?? 0}`;
}
