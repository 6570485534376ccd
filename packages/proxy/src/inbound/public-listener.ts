import { createServer, type Server, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { joinHostPort, RateLimitedLog } from '@lictor/base';
import {
  ADMISSION_PROTOCOL,
  applicationProtocols,
  type AuthenticatedPeer,
  boundPort,
  type Counter,
  type HandshakeFailure,
  type IncomingConnection,
  MeshAcceptor,
  type MeshRuntime,
  REFUSAL,
  SocketEnd,
} from '@lictor/traffic/internal';
import { allClosed, type ListenerAddress, type ListeningSockets } from '../sockets/listening-sockets.ts';
import type { Shed } from '../sockets/shed.ts';
import { refuseTunnel } from '../tunnel/connection.ts';
import { FIRST_TUNNEL_PROTOCOL, LANE_PROTOCOL, TUNNEL_PROTOCOL } from '../tunnel/frame.ts';
import { CalleeLanes } from './callee-lanes.ts';
import { callerOf, type ListenerContext, serveInbound } from './serve.ts';
import { serveLane, serveTunnel, type TunnelContext, type TunnelServer } from './tunnel-server.ts';

export interface PublicListenerOptions extends ListenerAddress {
  /** Limits open TCP connections, tunnels and unfinished handshakes included. */
  readonly maxConnections: number;
  readonly handshakes: Counter;
  handshakeTimeoutMs(): number;
}

/** Callers close idle tunnels after 60 s. This limit is longer, so that the callee closes only tunnels that a caller has leaked. */
const TUNNEL_IDLE_MS = 150_000;
/** In permissive mode, a caller of a TCP service that stays silent this long is taken for a plaintext client of a server-first protocol. */
const SILENCE_MS = 1000;

/** Accepts mTLS connections for the local service. A failure closes only the connection that it happened on. */
export class PublicListener {
  readonly #options: PublicListenerOptions;
  readonly #context: TunnelContext;
  readonly #mesh: MeshRuntime;
  readonly #server: Server;
  readonly #acceptor: MeshAcceptor;
  readonly #sockets = new Set<Socket>();
  readonly #tunnels = new Set<TunnelServer>();
  readonly #rateLimitedLog: RateLimitedLog;
  #listening: ListeningSockets | undefined;

  constructor(options: PublicListenerOptions, context: ListenerContext, mesh: MeshRuntime) {
    this.#options = options;
    this.#context = { ...context, lanes: new CalleeLanes(context), credentials: () => mesh.credentials.current };
    this.#mesh = mesh;
    this.#rateLimitedLog = new RateLimitedLog(context.logger, context.clock);
    this.#server = createServer({ noDelay: true }, (socket) => this.accept(socket));
    this.#acceptor = new MeshAcceptor({
      clock: context.clock,
      handshakes: options.handshakes,
      timeoutMs: () => options.handshakeTimeoutMs(),
      credentials: () => mesh.usableCredentials(),
      chooseProtocol: (offer) => this.#chooseProtocol(offer),
      acceptsAnyProtocol: true,
      onFailure: (failure) => this.#onHandshakeFailed(failure),
    });
  }

  /** Resolves when the listener accepts connections. @throws the error of listen(2) */
  listen(sockets: ListeningSockets): Promise<void> {
    this.#listening = sockets;
    return sockets.listen(this.#server, this.#options, this.#context.logger);
  }

  get port(): number {
    return boundPort(this.#server, this.#options.port);
  }

  /** Asks callers to open new tunnels for later streams, so that they see the current certificate. Open streams continue. */
  retireTunnels(): void {
    for (const tunnel of this.#tunnels) tunnel.retire();
  }

  /** A tunnel that is still on its first stream may stay on it for hours, so it is left out. */
  *sheddable(): Generator<Shed> {
    for (const tunnel of this.#tunnels) if (tunnel.hasEndedStream()) yield () => tunnel.retire();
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
    this.retireTunnels();
  }

  /** Resolves when the connections that are open now have closed, unfinished handshakes included. */
  whenIdle(): Promise<void> {
    return allClosed(this.#sockets);
  }

  /** Closes the listener and all of its connections at once. */
  close(): void {
    this.#server.close();
    this.#acceptor.abortHandshakes();
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Serves a connection that this listener or a terminating gateway has accepted. */
  accept(socket: Socket): void {
    socket.on('error', () => undefined);
    const refusal = this.#reasonToRefuse();
    if (refusal !== undefined) {
      socket.destroy();
      this.#rateLimitedLog.error('connection refused', { error: refusal });
      return;
    }
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    if (this.#listening?.moveAccepted?.(this.#options, socket) === true) return;
    const { http } = this.#context;
    const plaintext = { silenceMs: http.isEnabled ? undefined : SILENCE_MS, accept: () => this.#servePlaintext(socket) };
    this.#acceptor.accept(socket, (connection) => this.#onConnection(connection), this.#context.isPermissive() ? plaintext : undefined);
  }

  #reasonToRefuse(): string | undefined {
    const { maxConnections } = this.#options;
    const credentials = this.#mesh.usableCredentials();
    if (typeof credentials === 'string') return credentials;
    return this.#sockets.size >= maxConnections ? `${maxConnections} connections are open` : undefined;
  }

  /**
   * Chooses the ALPN protocol from the caller's offer, in this order:
   *
   * 1. The protocols of lanes and tunnels, which Lictor's sidecars offer.
   * 2. The admission protocol, which Lictor's other callers offer. An HTTP service skips it, because it authorises each request instead.
   * 3. The service's own HTTP version, then HTTP/1.1, then the first application protocol that the caller offers.
   */
  #chooseProtocol(offer: readonly string[]): string | undefined {
    const { http } = this.#context;
    // An older sidecar that asks for a tunnel offers no other protocol that an HTTP service could choose.
    const admits = !http.isEnabled || offer.includes(FIRST_TUNNEL_PROTOCOL);
    const preferred = [LANE_PROTOCOL, TUNNEL_PROTOCOL, ...(admits ? [ADMISSION_PROTOCOL] : []), http.alpn, 'http/1.1'];
    return preferred.find((protocol) => offer.includes(protocol)) ?? applicationProtocols(offer)[0];
  }

  /**
   * Serves a caller without TLS. Returns false if it has dialled another port than the service's, or if the mutual TLS mode became strict
   * while the listener waited for its first bytes.
   */
  #servePlaintext(socket: Socket): boolean {
    if (!this.#context.isPermissive() || !this.#context.isMeantForService(socket)) return false;
    this.#context.reportPlaintextCaller(socket.remoteAddress ?? '');
    this.#serveConnection(socket, undefined, { accept: () => undefined, refuse: () => socket.destroy() });
    return true;
  }

  #onConnection(connection: IncomingConnection): void {
    const { socket, peer } = connection;
    const isTunnel = socket.alpnProtocol === TUNNEL_PROTOCOL;
    if (peer.ok && socket.alpnProtocol === LANE_PROTOCOL) return this.#keep(serveLane, socket, peer);
    if (peer.ok) return isTunnel ? this.#keep(serveTunnel, socket, peer) : this.#serveConnection(socket, peer, connection);
    const from = joinHostPort(socket.remoteAddress ?? '', socket.remotePort ?? 0);
    this.#context.stats.refused();
    this.#rateLimitedLog.error('failed TLS verification', { error: peer.reason, from });
    if (isTunnel) refuseTunnel(socket, 'callee', peer.reason, this.#context.clock);
    else connection.refuse({ code: REFUSAL.unauthenticated, reason: peer.reason });
  }

  #keep(serve: typeof serveTunnel, socket: TLSSocket, peer: AuthenticatedPeer): void {
    const tunnel = serve(socket, peer, this.#context, () => this.#tunnels.delete(tunnel));
    this.#tunnels.add(tunnel);
    // The handshake began before the drain, so the caller has not been told yet.
    if (this.#context.isDraining()) tunnel.retire();
  }

  /** Serves a connection that carries a single stream, as Consul's proxies, Envoy and native applications open them. */
  #serveConnection(socket: Socket, peer: AuthenticatedPeer | undefined, incoming: Pick<IncomingConnection, 'accept' | 'refuse'>): void {
    socket.pause().allowHalfOpen = true;
    const accept = (): Socket => {
      incoming.accept();
      return socket;
    };
    serveInbound(
      {
        transport: peer === undefined ? 'plaintext' : 'tls',
        caller: callerOf(socket, peer),
        accept: () => (socket.destroyed ? undefined : new SocketEnd(accept())),
        acceptHttp: accept,
        refuse: (refusal) => incoming.refuse(refusal),
      },
      this.#context,
    );
  }

  #onHandshakeFailed({ kind, reason, from }: HandshakeFailure): void {
    // The agent's TCP health check hangs up every ten seconds, which is not worth an error line.
    if (kind === 'hung-up') return this.#context.logger.debug('peer hung up during the TLS handshake');
    const message = kind === 'limit' ? 'connection refused' : 'TLS handshake failed';
    this.#rateLimitedLog.error(message, { error: reason, from: joinHostPort(from.host, from.port) });
  }
}
