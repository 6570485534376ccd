import type { Socket } from 'node:net';
import type { TLSSocket, TlsOptions } from 'node:tls';
import { authenticate, type AuthenticatedPeer, type RefusedPeer } from '../identity/authenticate.ts';
import type { Credentials } from '../identity/credentials.ts';
import type { Refusal } from '../relay/end.ts';
import { type PlaintextPlan, TlsAcceptor, type TlsAcceptorDeps } from './tls-acceptor.ts';
import { applicationProtocols, PLAIN_PROTOCOL, sendAcceptance, sendRefusal, ADMISSION_PROTOCOL } from './admission-frame.ts';

export interface MeshAcceptorDeps extends TlsAcceptorDeps {
  /** Returns the credentials for a new connection, or the reason why none may be accepted. */
  credentials(): Credentials | string;
  /**
   * Chooses a protocol from an ALPN offer, or returns undefined to ignore the offer. Choosing `ADMISSION_PROTOCOL` makes the caller wait for
   * an admission frame.
   */
  chooseProtocol(offer: readonly string[]): string | undefined;
  /**
   * Set when `chooseProtocol` chooses from every offer that has an application protocol. The ClientHello then need not be read beforehand,
   * which makes bulk data faster. An offer of only unknown protocols of Lictor is refused, and its caller dials again without one.
   */
  readonly acceptsAnyProtocol?: boolean;
}

/** A connection whose handshake is complete. Its owner has to call `accept` or `refuse`, before it reads or writes. */
export interface IncomingConnection {
  readonly socket: TLSSocket;
  /** The authenticated caller, or the reason why its certificate is refused. */
  readonly peer: AuthenticatedPeer | RefusedPeer;
  /**
   * Accepts the connection, and sends the admission frame if the caller awaits one.
   * @param onSent Called once no write is in progress. Node's HTTP/2 server aborts the process if it takes the socket over any earlier.
   */
  accept(onSent?: () => void): void;
  /** Closes the connection. A caller that awaits an admission frame learns the reason. */
  refuse(refusal: Refusal): void;
}

/** Accepts the mutual TLS of the mesh, with the service's present credentials, and authenticates the caller. */
export class MeshAcceptor {
  readonly #deps: MeshAcceptorDeps;
  readonly #tls: TlsAcceptor;
  /** The offers of callers that await an admission frame, which names the application protocol. */
  readonly #offers = new WeakMap<TLSSocket, readonly string[]>();
  #options: { readonly credentials: Credentials; readonly withAlpn: TlsOptions; readonly withoutAlpn: TlsOptions } | undefined;

  constructor(deps: MeshAcceptorDeps) {
    this.#deps = deps;
    this.#tls = new TlsAcceptor(deps);
  }

  accept(socket: Socket, onConnection: (connection: IncomingConnection) => void, plaintext?: PlaintextPlan): void {
    const ignoresHello = this.#deps.acceptsAnyProtocol === true && plaintext === undefined;
    this.#tls.accept(socket, {
      plaintext,
      ignoresHello,
      choose: ({ protocols }) => this.#optionsFor(ignoresHello || this.#deps.chooseProtocol(protocols) !== undefined),
      onSecure: (secure) => onConnection(this.#authenticate(secure)),
    });
  }

  /** Closes the connections whose handshakes are unfinished. */
  abortHandshakes(): void {
    this.#tls.abortHandshakes();
  }

  #optionsFor(answersOffer: boolean): TlsOptions | string {
    const credentials = this.#deps.credentials();
    if (typeof credentials === 'string') return credentials;
    if (this.#options?.credentials !== credentials) {
      // `authenticate` verifies the certificate after the handshake, so that the caller can be told why it is refused. With
      // `rejectUnauthorized` Node would close the connection without a reason.
      const withoutAlpn: TlsOptions = { ...credentials.tls, requestCert: true, rejectUnauthorized: false };
      const answer = (socket: TLSSocket, offer: readonly string[]): string | undefined => this.#answerOffer(socket, offer);
      const withAlpn: TlsOptions = {
        ...withoutAlpn,
        ALPNCallback(this: TLSSocket, { protocols }) {
          return answer(this, protocols);
        },
      };
      this.#options = { credentials, withAlpn, withoutAlpn };
    }
    return answersOffer ? this.#options.withAlpn : this.#options.withoutAlpn;
  }

  /** Node cannot ignore an offer during the handshake. Choosing the caller's placeholder means the same to both sides. */
  #answerOffer(socket: TLSSocket, offer: readonly string[]): string | undefined {
    const protocol = this.#deps.chooseProtocol(offer) ?? offer.find((offered) => offered === PLAIN_PROTOCOL);
    if (protocol === ADMISSION_PROTOCOL) this.#offers.set(socket, offer);
    return protocol;
  }

  #authenticate(socket: TLSSocket): IncomingConnection {
    // The credentials are read again, because the roots may have changed during the handshake.
    const credentials = this.#deps.credentials();
    const peer =
      typeof credentials === 'string'
        ? ({ ok: false, reason: credentials } as const)
        : authenticate(socket, credentials, this.#deps.clock.now());
    if (socket.alpnProtocol === PLAIN_PROTOCOL) socket.alpnProtocol = false;
    if (socket.alpnProtocol !== ADMISSION_PROTOCOL)
      return { socket, peer, accept: (onSent) => onSent?.(), refuse: () => void socket.destroy() };
    const protocol = this.#deps.chooseProtocol(applicationProtocols(this.#offers.get(socket) ?? []));
    socket.alpnProtocol = protocol ?? false;
    return {
      socket,
      peer,
      accept: (onSent) => sendAcceptance(socket, protocol, onSent),
      refuse: (refusal) => sendRefusal(socket, refusal),
    };
  }
}
