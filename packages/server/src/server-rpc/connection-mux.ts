import { createServer, type Server, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { ConnectionInjector } from '@grpc/grpc-js';
import { joinHostPort, RateLimitedLog } from '@lictor/base';
import { acceptInBatches, refusedCertificateOf, startListening, takesReservedDescriptor } from '@lictor/base/system';
import { LictorError } from '@lictor/protocol/internal';
import { ENROLL_PREFACE, type ServerRpcDeps } from './protocol.ts';

export type ConnectionReceiver = Pick<ConnectionInjector, 'injectConnection'>;

export interface ConnectionMuxOptions {
  readonly host: string;
  readonly port: number;
  /** The time in ms within which a new connection must send its first byte; 0 for no limit. */
  readonly handshakeTimeoutMs: number;
  /** The number of connections from one address; 0 for no limit. */
  readonly maxConnectionsPerClient: number;
  /** The receivers of connections that begin with a TLS handshake and with plain text. Without a receiver such connections are refused. */
  readonly tls: ConnectionReceiver | undefined;
  readonly plain: ConnectionReceiver | undefined;
  /**
   * The receiver of connections that begin with `ENROLL_PREFACE`, which gets them without that byte. Without a receiver they are refused.
   */
  readonly enroll?: ConnectionReceiver | undefined;
}

/** The receiver of TLS connections emits this event on the TCP socket, with the TLS socket on top of it. */
export const HANDSHAKE_EVENT = 'handshake';
/** The first byte of a TLS handshake record (RFC 8446 section 5.1). HTTP/2 in plain text begins with a `P`. */
const TLS_HANDSHAKE = 0x16;
/** Limits of connections without a client certificate: their number over all addresses, and their age, which is enough for one call. */
const MAX_UNAUTHENTICATED = 256;
const MAX_UNAUTHENTICATED_AGE_MS = 30_000;

/**
 * Accepts connections on the RPC port, a limited number from each address, and hands each to a gRPC server by its first byte. TLS and plain
 * text share one port, as in Consul, so that a cluster can change from one to the other server by server.
 */
export class ConnectionMux {
  readonly #options: ConnectionMuxOptions;
  readonly #deps: ServerRpcDeps;
  readonly #log: RateLimitedLog;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #perClient = new Map<string, number>();
  #unauthenticated = 0;

  constructor(options: ConnectionMuxOptions, deps: ServerRpcDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#log = new RateLimitedLog(deps.logger, deps.clock);
    this.#server = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  }

  /**
   * @returns The port bound.
   * @throws LictorError `unavailable`
   */
  listen(): Promise<number> {
    const { host, port } = this.#options;
    return new Promise((resolve, reject) => {
      this.#server.once('error', (error) => {
        reject(new LictorError('unavailable', `listen tcp ${joinHostPort(host, port)}: ${error.message}`, { cause: error }));
      });
      acceptInBatches(this.#server);
      startListening(this.#server, { host, port }).once('listening', () => {
        this.#server.removeAllListeners('error');
        this.#server.on('error', (error) => this.#deps.logger.error('the RPC listener failed', { error }));
        const address = this.#server.address();
        resolve(typeof address === 'object' && address !== null ? address.port : port);
      });
    });
  }

  /** Accepts no further connection; resolves when the open ones have ended. */
  close(): Promise<void> {
    return new Promise((resolve) => this.#server.close(() => resolve()));
  }

  /** Ends every open connection at once. */
  destroyConnections(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  #accept(socket: Socket): void {
    // An error without a listener would end the process.
    socket.on('error', () => undefined);
    const client = socket.remoteAddress;
    const count = (client === undefined ? undefined : this.#perClient.get(client)) ?? 0;
    const { maxConnectionsPerClient, handshakeTimeoutMs } = this.#options;
    // Raft comes to this port too, so it may take half of the descriptors that callers of other ports leave.
    if (client === undefined || takesReservedDescriptor(socket, 0.5) || (maxConnectionsPerClient > 0 && count >= maxConnectionsPerClient)) {
      this.#deps.metrics.incrCounter('rpc.peer.overloaded');
      socket.destroy();
      return;
    }
    this.#deps.metrics.incrCounter('rpc.accept_conn');
    this.#perClient.set(client, count + 1);
    this.#sockets.add(socket);
    socket.once('close', () => this.#forget(socket, client));
    const timer = handshakeTimeoutMs > 0 ? this.#deps.clock.setTimer(handshakeTimeoutMs, () => socket.destroy()) : undefined;
    socket.once('close', () => timer?.cancel());
    socket.once('data', (beginning: Buffer) => {
      timer?.cancel();
      this.#dispatch(socket, beginning);
    });
  }

  #dispatch(socket: Socket, beginning: Buffer): void {
    const { tls, plain, enroll } = this.#options;
    const isEnrolling = beginning[0] === ENROLL_PREFACE;
    const injector = isEnrolling ? enroll : beginning[0] === TLS_HANDSHAKE ? tls : plain;
    if (injector === undefined || (isEnrolling && !this.#admitUnauthenticated(socket))) {
      this.#deps.metrics.incrCounter('rpc.peer.rejected');
      socket.destroy();
      return;
    }
    // The bytes that were read to choose the gRPC server are put back, because that server has to read them too.
    socket.pause();
    const unread = isEnrolling ? beginning.subarray(1) : beginning;
    if (unread.length > 0) socket.unshift(unread);
    socket.once(HANDSHAKE_EVENT, (secure: TLSSocket) => secure.once('close', () => this.#logRefusal(secure)));
    injector.injectConnection(socket);
  }

  #logRefusal(socket: TLSSocket): void {
    const refused = refusedCertificateOf(socket);
    if (refused !== undefined) this.#log.error('TLS handshake failed', { error: refused.reason, from: refused.from.host });
  }

  /** Caps unauthenticated connections so that they cannot slow authenticated peers. */
  #admitUnauthenticated(socket: Socket): boolean {
    if (this.#unauthenticated >= MAX_UNAUTHENTICATED) return false;
    this.#unauthenticated++;
    const timer = this.#deps.clock.setTimer(MAX_UNAUTHENTICATED_AGE_MS, () => socket.destroy());
    socket.once('close', () => {
      timer.cancel();
      this.#unauthenticated--;
    });
    return true;
  }

  #forget(socket: Socket, client: string): void {
    this.#sockets.delete(socket);
    const left = (this.#perClient.get(client) ?? 1) - 1;
    if (left > 0) this.#perClient.set(client, left);
    else this.#perClient.delete(client);
  }
}
