import type { Server, Socket } from 'node:net';
import { resetSocket } from '@lictor/base/system';
import {
  type Admission,
  type AuthenticatedPeer,
  type IncomingConnection,
  MeshAcceptor,
  type OpenStream,
  prepareSocket,
  REFUSAL,
  type Refusal,
  ADMISSION_PROTOCOL,
} from '@lictor/traffic/internal';
import type { AgentLink } from '../agent-link.ts';
import { attachCaller } from './caller.ts';
import { type Emit, intercept } from './intercept.ts';

/** The protocol that a server speaks inside of TLS. */
export type ServerProtocol = 'tcp' | 'http' | 'http2' | 'grpc';

const HANDSHAKE_TIMEOUT_MS = 10_000;

/** Puts mutual TLS in front of a plain server, whose listeners for `connection` then get only the TLS sockets of admitted callers. */
export class Acceptor {
  readonly #link: AgentLink;
  readonly #protocol: ServerProtocol;
  readonly #isHttp2: boolean;
  readonly #emit: Emit;
  readonly #tls: MeshAcceptor;

  constructor(server: Server, protocol: ServerProtocol, link: AgentLink) {
    const { clock, runtime } = link;
    this.#link = link;
    this.#protocol = protocol;
    this.#isHttp2 = protocol === 'http2' || protocol === 'grpc';
    this.#emit = intercept(server, ['connection'], (_, [socket]) => this.#onConnection(socket as Socket));
    this.#tls = new MeshAcceptor({
      clock,
      timeoutMs: () => HANDSHAKE_TIMEOUT_MS,
      credentials: () => runtime.registry.suspension ?? runtime.usableCredentials(),
      chooseProtocol: (offer) => this.#chooseProtocol(offer),
      onFailure: ({ reason, from }) => this.#emit('refused', reason, from.host),
    });
  }

  abortHandshakes(): void {
    this.#tls.abortHandshakes();
  }

  /**
   * Whether the intentions are checked for each request instead of the connection. This needs both the service and the server to speak
   * HTTP.
   */
  get #decidesByRequest(): boolean {
    return this.#protocol !== 'tcp' && this.#link.protocol !== 'tcp';
  }

  #chooseProtocol(offer: readonly string[]): string | undefined {
    if (offer.includes(ADMISSION_PROTOCOL) && !this.#decidesByRequest) return ADMISSION_PROTOCOL;
    const own = this.#isHttp2 ? 'h2' : 'http/1.1';
    return this.#protocol !== 'tcp' && offer.includes(own) ? own : undefined;
  }

  #onConnection(socket: Socket): void {
    const { allowHalfOpen } = socket;
    this.#tls.accept(socket, (connection) => {
      connection.socket.allowHalfOpen = allowHalfOpen;
      const { peer } = connection;
      if (peer.ok) this.#admit(connection, peer);
      else this.#refuse(connection, { code: REFUSAL.unauthenticated, reason: peer.reason });
    });
  }

  #admit(connection: IncomingConnection, peer: AuthenticatedPeer): void {
    const { socket } = connection;
    const { runtime, clock } = this.#link;
    const isHttp = this.#decidesByRequest;
    if (!isHttp) {
      const admission = runtime.rules.admit(peer);
      this.#count(socket, peer, admission);
      if (!admission.allowed) return this.#refuse(connection, { code: REFUSAL.denied, reason: admission.reason });
    }
    const close = (reason: string): void => {
      const { remoteAddress = '' } = socket;
      if (runtime.isClosed) return void socket.destroy();
      resetSocket(socket);
      this.#emit('refused', reason, remoteAddress);
    };
    const stream: OpenStream = { direction: 'inbound', peer, isHttp, authenticatedMs: clock.now(), close };
    runtime.registry.add(stream);
    socket.once('close', () => runtime.registry.remove(stream));
    attachCaller(socket, peer);
    prepareSocket(socket);
    // A caller's TCP proxy offers no `h2` in ALPN, and Node refuses HTTP/2 on a connection that has not negotiated it.
    if (this.#isHttp2) socket.alpnProtocol = 'h2';
    const release = holdBackEnd(socket);
    connection.accept(() => {
      release();
      if (!socket.destroyed) this.#emit('connection', socket);
    });
  }

  /** Counts a connection as observed traffic. One that is admitted to an HTTP server is left out, because its requests are counted. */
  #count(socket: Socket, peer: AuthenticatedPeer, { allowed, decision }: Admission): void {
    const isTcp = this.#protocol === 'tcp';
    if (decision === undefined || (allowed && !isTcp)) return;
    const { auditLog, meter, rules, clock } = this.#link;
    auditLog.record(decision);
    rules.tapConnection?.(peer, { kind: 'open' });
    const tally = meter.count(decision, isTcp ? 'tcp' : 'http');
    if (tally === undefined || !allowed) return;
    tally.open();
    const openedMs = clock.monotonic();
    socket.once('close', () => {
      tally.close(false);
      rules.tapConnection?.(peer, { kind: 'close', durationMs: clock.monotonic() - openedMs });
    });
  }

  #refuse(connection: IncomingConnection, refusal: Refusal): void {
    const { remoteAddress = '' } = connection.socket;
    connection.refuse(refusal);
    this.#emit('refused', refusal.reason, remoteAddress);
  }
}

/**
 * Keeps a socket from emitting `end` until the returned function is called. A caller can half-close as soon as it is admitted, before the
 * server has listeners on the socket, and Node then emits the event from a `read(0)` of its own, even on a paused socket.
 */
function holdBackEnd(socket: Socket): () => void {
  socket.read = () => null;
  return () => {
    Reflect.deleteProperty(socket, 'read');
    socket.read(0);
  };
}
