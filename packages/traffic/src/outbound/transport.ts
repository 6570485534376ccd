import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { type Clock, joinHostPort, type Logger, messageOf } from '@lictor/base';
import { resetSocket } from '@lictor/base/system';
import { usesHttp2 } from '@lictor/mesh/internal';
import type { Instance } from '../balancer/instance.ts';
import type { SilenceDetector } from '../balancer/silence.ts';
import type { Dial, HttpFailure, HttpPool } from '../http/exchange.ts';
import { createHttp1Pool } from '../http1/pool.ts';
import { createHttp2Pool } from '../http2/pool.ts';
import { reauthenticate } from '../identity/authenticate.ts';
import type { Credentials } from '../identity/credentials.ts';
import { usableCredentials } from '../identity/expiry.ts';
import type { OpenStream, StreamRegistry } from '../registry/registry.ts';
import { REFUSAL, type Refusal } from '../relay/end.ts';
import { prepareSocket } from '../relay/socket.ts';
import { offerAdmission, readAdmission } from '../tls/admission-frame.ts';
import { type DialedPeer, type DialFailure, dialPeer, identitiesOf } from './dial-peer.ts';
import { createMixedPool } from './mixed-pool.ts';

/** The instance that a pool connects to. The fields are read anew at each dial, so they may change. */
export interface Destination {
  readonly instance: Instance;
  readonly connectTimeoutMs: number;
  readonly silence: SilenceDetector;
}

type DialDone<Connection = TLSSocket> = (outcome: Connection | HttpFailure) => void;

/** How the requests of a cluster reach its hosts. */
export interface HttpTransport {
  /** Returns the reason why nothing may be sent now, such as a missing certificate, or undefined. */
  refusal(): string | undefined;
  createPool(destination: Destination, protocol: string): HttpPool;
}

/** How upstreams reach their instances. */
export interface Transport<Connection extends Socket = TLSSocket> extends HttpTransport {
  /** Opens a connection and waits for the destination's admission frame. It calls `done` once, and never synchronously. */
  dial(destination: Destination, alpn: readonly string[], done: DialDone<Connection>): void;
}

export interface TransportDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly credentials: () => Credentials | undefined;
  readonly registry: StreamRegistry;
}

/** A verified connection, with the generation of the credentials that its handshake has used. */
export interface Handshake extends DialedPeer {
  readonly generation: number;
}

const CLOSED = 'upstreams are closed';
/** The cluster enforces the limits for all of its instances together, so a pool needs none of its own. */
const UNLIMITED = Number.MAX_SAFE_INTEGER;

/** Opens and verifies the outgoing mutual TLS connections of one proxy or program. */
export class TlsTransport implements Transport {
  readonly #deps: TransportDeps;
  readonly #open = new Set<OpenStream>();
  /** The last ALPN offer that each destination has refused, so that later connections skip the handshake that would fail. */
  readonly #refusedOffers = new WeakMap<object, string>();
  #isClosed = false;

  constructor(deps: TransportDeps) {
    this.#deps = deps;
  }

  refusal(): string | undefined {
    const credentials = this.#credentials();
    return typeof credentials === 'string' ? credentials : undefined;
  }

  /** Performs a handshake and verifies the peer. It calls `done` once, and never synchronously. */
  handshake(
    destination: Pick<Destination, 'instance'>,
    alpn: readonly string[],
    timeoutMs: number,
    done: (outcome: Handshake | DialFailure) => void,
  ): void {
    const failLater = (reason: string): void => queueMicrotask(() => done({ kind: 'failed', reason }));
    const credentials = this.#credentials();
    if (typeof credentials === 'string') return failLater(credentials);
    const { instance } = destination;
    const wanted = offerAdmission(alpn);
    const offer = this.#refusedOffers.get(destination) === wanted.join() ? [] : wanted;
    const onFailure = (failure: DialFailure): void => {
      if (failure.kind !== 'no-alpn' || offer.length === 0) return done(failure);
      // Dial again without ALPN: a peer that only relays bytes may know none of the protocols, although its application does.
      this.#refusedOffers.set(destination, offer.join());
      this.handshake(destination, alpn, timeoutMs, done);
    };
    const request = { instance, credentials, expected: identitiesOf(instance, credentials), alpn: offer, timeoutMs };
    try {
      dialPeer(request, this.#deps.clock, (dialed) => done(this.#confirm(dialed, credentials)), onFailure);
    } catch (error) {
      // Node throws for a port that is out of range.
      failLater(messageOf(error));
    }
  }

  /** The connection is in the registry for as long as it is open, so that a revocation can close it. */
  dial(destination: Destination, alpn: readonly string[], done: DialDone): void {
    const { clock, logger } = this.#deps;
    const { instance, connectTimeoutMs } = destination;
    this.handshake(destination, alpn, connectTimeoutMs, (outcome) => {
      if ('kind' in outcome) {
        if (outcome.kind === 'wrong-identity') outcome.socket.destroy();
        return done({ kind: 'connect', reason: outcome.reason });
      }
      this.#register(outcome);
      prepareSocket(outcome.socket);
      readAdmission(outcome.socket, connectTimeoutMs, clock, (refusal) => {
        if (refusal === undefined) return done(outcome.socket);
        const { code, reason } = refusedBy(instance, refusal);
        if (code === REFUSAL.denied) logger.warn('connection denied', { service: instance.service, reason });
        done({ kind: code === REFUSAL.denied ? 'denied' : 'connect', reason });
      });
    });
  }

  createPool(destination: Destination, protocol: string): HttpPool {
    return createPool(this, destination, protocol, { clock: this.#deps.clock, scheme: 'https' });
  }

  close(): void {
    this.#isClosed = true;
    for (const stream of this.#open) stream.close(CLOSED);
  }

  /** Returns the credentials for a new connection, or the reason why none may be opened. */
  #credentials(): Credentials | string {
    const { clock, credentials, registry } = this.#deps;
    return this.#isClosed ? CLOSED : (registry.suspension ?? usableCredentials(credentials(), clock.now()));
  }

  /** Checks a new connection again, because the roots may have changed, or traffic may have been suspended, during the handshake. */
  #confirm(dialed: DialedPeer, dialedWith: Credentials): Handshake | DialFailure {
    const { clock, credentials } = this.#deps;
    const checked = reauthenticate(dialed.peer, credentials() ?? dialedWith, clock.now());
    const reason = checked.ok ? this.refusal() : checked.reason;
    if (reason === undefined) return { ...dialed, generation: dialedWith.generation };
    dialed.socket.destroy();
    return { kind: 'failed', reason };
  }

  #register({ socket, peer }: DialedPeer): void {
    const { clock, registry } = this.#deps;
    const close = (reason: string): void =>
      this.#isClosed ? void socket.destroy(new Error(reason)) : resetSocket(socket, new Error(reason));
    const stream: OpenStream = { direction: 'upstream', peer, authenticatedMs: clock.now(), close };
    this.#open.add(stream);
    registry.add(stream);
    socket.once('close', () => {
      this.#open.delete(stream);
      registry.remove(stream);
    });
  }
}

/** Creates the pool of HTTP connections that a transport opens to one destination. */
export function createPool(
  transport: Pick<Transport<Socket>, 'dial'>,
  destination: Destination,
  protocol: string,
  { clock, scheme }: { readonly clock: Clock; readonly scheme: 'http' | 'https' },
): HttpPool {
  const { silence } = destination;
  const dialWith =
    (alpn: string): Dial =>
    (done) => {
      const onDialled = silence.watchDial();
      transport.dial(destination, [alpn], (outcome) => {
        onDialled(!('kind' in outcome));
        done(outcome);
      });
    };
  const http2 = (): HttpPool =>
    createHttp2Pool(dialWith('h2'), { clock, scheme, maxConcurrentRequests: UNLIMITED, onSilent: () => silence.missed() });
  return usesHttp2(protocol) ? http2() : createMixedPool(createHttp1Pool(dialWith('http/1.1'), { clock }), http2);
}

/** Adds to a refusal which instance has sent it. */
export function refusedBy({ service, host, port }: Instance, { code, reason }: Refusal): Refusal {
  return { code, reason: `refused by ${service} at ${joinHostPort(host, port)}: ${reason}` };
}
