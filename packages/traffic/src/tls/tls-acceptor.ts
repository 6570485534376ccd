import type { Socket } from 'node:net';
import { createServer, type Server, type TlsOptions, type TLSSocket } from 'node:tls';
import { type Clock, messageOf, type Timer } from '@lictor/base';
import { refusedCertificateOf } from '@lictor/base/system';
import { type Counter, OWN_COUNTERS } from '../counters/counter.ts';
import { setIoTimer } from '../relay/io-timer.ts';
import { type ClientHello, NOT_TLS, peekClientHello } from './client-hello.ts';

/** A connection that has ended before its handshake was complete. Its socket is closed already. */
export interface HandshakeFailure {
  /**
   * - `limit`: too many handshakes are unfinished
   * - `hung-up`: the client has left, as TCP health checks do
   * - `failed`: the handshake has failed or has taken too long
   */
  readonly kind: 'limit' | 'hung-up' | 'failed';
  readonly reason: string;
  readonly from: { readonly host: string; readonly port: number };
}

export interface TlsAcceptorDeps {
  readonly clock: Clock;
  /** Returns how long a whole handshake may take, counted from the moment at which the connection is accepted. */
  timeoutMs(): number;
  onFailure(failure: HandshakeFailure): void;
  /** Counts the listener's unfinished handshakes in all threads. Default: a counter of its own. */
  readonly handshakes?: Counter | undefined;
}

/** Tells the acceptor how to handle one connection. */
export interface HandshakePlan {
  /**
   * Returns the TLS options for a client, or the reason to refuse it. Equal options should be the same object, because each object gets a
   * TLS server of its own.
   */
  choose(hello: ClientHello): TlsOptions | string;
  /**
   * Set when every client speaks TLS and gets the same options. `choose` and `onSecure` then get an empty ClientHello, and OpenSSL reads the
   * real one from the socket. Node sizes a connection's input buffer for good by the bytes that it gets first: after a ClientHello that was
   * read beforehand it reads 9 KiB at a time on average, and otherwise 40 KiB.
   */
  readonly ignoresHello?: boolean;
  /** Takes over the TLS socket, which ignores errors and does not allow half-closes yet. */
  onSecure(socket: TLSSocket, hello: ClientHello): void;
  /** Handles a client that does not begin with a TLS handshake. When it is absent, such a client is refused. */
  readonly plaintext?: PlaintextPlan | undefined;
}

export interface PlaintextPlan {
  /**
   * A client that is silent for this long counts as a plaintext client, because in protocols such as MySQL's the server speaks first. With
   * undefined, a silent client runs into the handshake's timeout.
   */
  readonly silenceMs: number | undefined;
  /** Takes over the paused socket, or returns false to refuse it. */
  accept(): boolean;
}

interface PendingHandshake {
  readonly socket: Socket;
  readonly from: HandshakeFailure['from'];
  readonly timers: Timer[];
  onSecure?: (socket: TLSSocket) => void;
}

/** This limit and the timeout bound the memory that unauthenticated clients can use. */
const MAX_HANDSHAKES = 1024;
/**
 * The longest delay of Node's timers, about 24 days. It disables Node's own handshake timeout, which follows neither our clock nor a
 * reload.
 */
const NO_TIMEOUT_MS = 2 ** 31 - 1;
const EMPTY_HELLO: ClientHello = { serverName: '', protocols: [] };

/**
 * Accepts TLS for sidecars, gateways and programs with the SDK. It can read the ClientHello before OpenSSL does, because once the
 * handshake has begun, Node can neither choose a certificate of another key type nor ignore an ALPN offer.
 */
export class TlsAcceptor {
  readonly #deps: TlsAcceptorDeps;
  /** These servers never listen: they only perform handshakes. */
  readonly #servers = new WeakMap<TlsOptions, Server>();
  /**
   * The handshakes in progress. They are keyed by `handshakeKey`, because a TLS server's events give the TLS socket and not the TCP
   * socket.
   */
  readonly #unfinished = new Map<string, PendingHandshake>();
  readonly #handshakes: Counter;

  constructor(deps: TlsAcceptorDeps) {
    this.#deps = deps;
    this.#handshakes = deps.handshakes ?? OWN_COUNTERS.open('handshakes');
  }

  accept(socket: Socket, plan: HandshakePlan): void {
    const { clock } = this.#deps;
    const key = handshakeKey(socket);
    const handshake: PendingHandshake = { socket, from: { host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 }, timers: [] };
    const fail = (kind: HandshakeFailure['kind'], reason: string): void => this.#fail(key, handshake, kind, reason);
    socket.on('error', () => undefined);
    // A connection that the client has already reset has no address, so its key would not be unique.
    if (handshake.from.port === 0) return void socket.destroy();
    if (!this.#unfinished.has(key)) this.#handshakes.add(1);
    this.#unfinished.set(key, handshake);
    if (this.#handshakes.total > MAX_HANDSHAKES) return fail('limit', `${MAX_HANDSHAKES} handshakes are unfinished`);
    // The TLS socket copies this setting. A client that closes its half during the handshake has gone.
    socket.allowHalfOpen = false;
    socket.setNoDelay().once('close', () => fail('hung-up', 'the client has hung up during the TLS handshake'));
    const timeoutMs = this.#deps.timeoutMs();
    handshake.timers.push(setIoTimer(clock, timeoutMs, () => fail('failed', `no handshake within ${timeoutMs} ms`)));

    const begin = (hello: ClientHello): void => {
      const options = plan.choose(hello);
      if (typeof options === 'string') return fail('failed', options);
      handshake.onSecure = (secure) => plan.onSecure(secure, hello);
      try {
        this.#serverOf(options).emit('connection', socket);
      } catch (error) {
        fail('failed', messageOf(error));
      }
    };
    if (plan.ignoresHello === true) return begin(EMPTY_HELLO);

    const serveWithoutTls = (): void => {
      if (plan.plaintext?.accept() === true) this.#finish(key, handshake);
      else fail('failed', NOT_TLS);
    };
    const stopPeeking = peekClientHello(socket, (hello) => {
      if ('error' in hello) return hello.error === NOT_TLS ? serveWithoutTls() : fail('failed', hello.error);
      begin(hello);
    });
    const silenceMs = plan.plaintext?.silenceMs;
    if (silenceMs === undefined) return;
    const onSilence = (): void => {
      if (socket.bytesRead > 0) return;
      stopPeeking();
      serveWithoutTls();
    };
    handshake.timers.push(setIoTimer(clock, silenceMs, onSilence));
  }

  /** Closes the connections whose handshakes are unfinished. */
  abortHandshakes(): void {
    for (const [key, handshake] of this.#unfinished) if (this.#finish(key, handshake)) handshake.socket.destroy();
  }

  #serverOf(options: TlsOptions): Server {
    let server = this.#servers.get(options);
    if (server !== undefined) return server;
    server = createServer({ ...options, handshakeTimeout: NO_TIMEOUT_MS });
    server.on('secureConnection', (socket) => this.#onSecure(socket));
    server.on('tlsClientError', (error, socket) => this.#onError(error, socket));
    this.#servers.set(options, server);
    return server;
  }

  #onSecure(socket: TLSSocket): void {
    socket.on('error', () => undefined);
    const key = handshakeKey(socket);
    const handshake = this.#unfinished.get(key);
    if (handshake?.onSecure === undefined) return void socket.destroy();
    this.#finish(key, handshake);
    handshake.onSecure(socket);
  }

  #onError(error: Error, socket: TLSSocket): void {
    const key = handshakeKey(socket);
    const handshake = this.#unfinished.get(key);
    socket.on('error', () => undefined).destroy();
    // The socket of a refused certificate has closed by now, which has ended its handshake as a hang-up.
    const refused = refusedCertificateOf(socket);
    if (refused !== undefined) return this.#deps.onFailure({ kind: 'failed', ...refused });
    if (handshake === undefined) return;
    this.#fail(key, handshake, 'code' in error && error.code === 'ECONNRESET' ? 'hung-up' : 'failed', error.message);
  }

  #fail(key: string, handshake: PendingHandshake, kind: HandshakeFailure['kind'], reason: string): void {
    if (!this.#finish(key, handshake)) return;
    handshake.socket.destroy();
    this.#deps.onFailure({ kind, reason, from: handshake.from });
  }

  /** Forgets a handshake and cancels its timers. Returns false when it had already ended. */
  #finish(key: string, handshake: PendingHandshake): boolean {
    for (const timer of handshake.timers.splice(0)) timer.cancel();
    if (this.#unfinished.get(key) !== handshake) return false;
    this.#handshakes.add(-1);
    return this.#unfinished.delete(key);
  }
}

/** A gateway gives one acceptor the connections of several ports, and a client may use the same source port for each of them. */
function handshakeKey(socket: Socket): string {
  return `${connectionKey(socket)} ${socket.localPort}`;
}

/** Identifies a TCP connection by its addresses, which are all that TLS events and gRPC calls reveal about it. */
export function connectionKey(ends: Partial<Record<'localAddress' | 'remoteAddress' | 'remotePort', string | number | undefined>>): string {
  return `${ends.localAddress} ${ends.remoteAddress} ${ends.remotePort}`;
}
