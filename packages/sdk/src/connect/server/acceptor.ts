import type { Server, Socket } from 'node:net';
import { createServer, type Server as TlsServer, type TLSSocket } from 'node:tls';
import { authenticate, type AuthenticatedPeer, type Credentials, type InboundRules } from '@lictor/traffic';
import type { Membership } from '../membership.ts';
import { attachCaller } from './caller.ts';
import { type Emit, intercept } from './intercept.ts';

/** What a server speaks inside of TLS. */
export type ServerProtocol = 'tcp' | 'http' | 'http2' | 'grpc';

type Verdict = ReturnType<InboundRules['admit']>;

/** Together these limit the memory that unauthenticated peers can use. */
const MAX_HANDSHAKES = 1024;
const HANDSHAKE_TIMEOUT_MS = 10_000;

/** Puts mutual TLS in front of a plain server, whose listeners for `connection` then get only the TLS sockets of admitted callers. */
export class Acceptor {
  readonly #membership: Membership;
  readonly #protocol: ServerProtocol;
  readonly #isHttp2: boolean;
  readonly #emit: Emit;
  /** It never listens: it only performs the handshakes. */
  readonly #tls: TlsServer;
  readonly #handshakes = new Map<string, Socket>();
  readonly #admitted = new Map<TLSSocket, AuthenticatedPeer>();
  #credentials: Credentials | undefined;

  constructor(server: Server, protocol: ServerProtocol, membership: Membership) {
    this.#membership = membership;
    this.#protocol = protocol;
    this.#isHttp2 = protocol === 'http2' || protocol === 'grpc';
    this.#emit = intercept(server, ['connection'], (_, [socket]) => this.#onConnection(socket as Socket));
    // `authenticate` verifies the certificate after the handshake, and gives a more precise reason than OpenSSL.
    this.#tls = createServer({ requestCert: true, rejectUnauthorized: false, ...(this.#isHttp2 && { ALPNProtocols: ['h2'] }) });
    this.#tls.on('secureConnection', (socket) => this.#onSecure(socket));
    this.#tls.on('tlsClientError', (error, socket) => this.#refuse(socket, error.message));
  }

  /** Closes the connections that the rules deny now. */
  revoke(): void {
    for (const [socket, peer] of this.#admitted) {
      const verdict = this.#admit(peer);
      if (verdict?.allowed === false) this.#refuse(socket, verdict.reason);
    }
  }

  abortHandshakes(): void {
    for (const socket of this.#handshakes.values()) socket.destroy();
  }

  #onConnection(socket: Socket): void {
    socket.on('error', () => undefined);
    const credentials = this.#membership.credentials();
    if (typeof credentials === 'string') return this.#refuse(socket, credentials);
    if (this.#handshakes.size >= MAX_HANDSHAKES) return this.#refuse(socket, `${MAX_HANDSHAKES} handshakes are unfinished`);
    if (credentials !== this.#credentials) this.#tls.setSecureContext(credentials.tls);
    this.#credentials = credentials;
    const key = connectionKey(socket);
    const isUnfinished = (): boolean => this.#handshakes.get(key) === socket;
    const timer = this.#membership.clock.setTimer(HANDSHAKE_TIMEOUT_MS, () => isUnfinished() && socket.destroy());
    this.#handshakes.set(key, socket);
    socket.once('close', () => {
      timer.cancel();
      if (isUnfinished()) this.#handshakes.delete(key);
    });
    // The TLS socket copies this setting. A peer that closes its half during the handshake, as a TCP check does, has gone.
    const { allowHalfOpen } = socket;
    socket.allowHalfOpen = false;
    this.#tls.emit('connection', socket.setNoDelay());
    socket.allowHalfOpen = allowHalfOpen;
  }

  #onSecure(socket: TLSSocket): void {
    socket.on('error', () => undefined);
    const key = connectionKey(socket);
    socket.allowHalfOpen = this.#handshakes.get(key)?.allowHalfOpen ?? false;
    this.#handshakes.delete(key);
    const credentials = this.#membership.credentials();
    if (typeof credentials === 'string') return this.#refuse(socket, credentials);
    const peer = authenticate(socket, credentials, this.#membership.clock.now());
    if (!peer.ok) return this.#refuse(socket, peer.reason);
    const verdict = this.#admit(peer);
    if (verdict !== undefined) this.#count(socket, verdict);
    if (verdict?.allowed === false) return this.#refuse(socket, verdict.reason);
    this.#admitted.set(socket, peer);
    socket.once('close', () => this.#admitted.delete(socket));
    this.#membership.track('inbound', socket, peer);
    attachCaller(socket, peer);
    // A TCP proxy does not know what it carries, and Node refuses HTTP/2 on a connection that has not negotiated it.
    if (this.#isHttp2) socket.alpnProtocol = 'h2';
    this.#emit('connection', socket);
  }

  /** When both the service and the server speak HTTP, the rules decide on each request instead. */
  #admit(peer: AuthenticatedPeer): Verdict | undefined {
    if (this.#protocol !== 'tcp' && this.#membership.protocol !== 'tcp') return undefined;
    return this.#membership.rules.admit(peer);
  }

  /** An admitted connection to a server of HTTP is no call, because each of its requests is one. */
  #count(socket: Socket, { allowed, decision }: Verdict): void {
    const isTcp = this.#protocol === 'tcp';
    if (decision === undefined || (allowed && !isTcp)) return;
    this.#membership.auditLog.record(decision);
    const tally = this.#membership.meter.count(decision, isTcp ? 'tcp' : 'http');
    if (tally === undefined || !allowed) return;
    tally.open();
    socket.once('close', () => tally.close(false));
  }

  #refuse(socket: Socket, reason: string): void {
    const { remoteAddress = '' } = socket;
    socket.destroy();
    this.#emit('refused', reason, remoteAddress);
  }
}

/** Identifies a TCP connection, which the events of TLS and the calls of gRPC name only by its addresses. */
export function connectionKey(ends: Partial<Record<'localAddress' | 'remoteAddress' | 'remotePort', string | number | undefined>>): string {
  return `${ends.localAddress} ${ends.remoteAddress} ${ends.remotePort}`;
}
