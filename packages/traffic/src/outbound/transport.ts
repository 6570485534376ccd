import type { TLSSocket } from 'node:tls';
import { usesHttp2 } from '@lictor/mesh';
import type { Clock } from '@lictor/protocol';
import type { Instance } from '../balancer/balancer.ts';
import type { Dial, HttpFailure, HttpPool } from '../http/exchange.ts';
import { createHttp1Pool } from '../http1/index.ts';
import { createHttp2Pool } from '../http2/index.ts';
import { reauthenticate } from '../identity/authenticate.ts';
import type { Credentials } from '../identity/credentials.ts';
import type { OpenStream, StreamRegistry } from '../registry/registry.ts';
import { type DialedPeer, type DialFailure, dialPeer, identitiesOf } from './dial-peer.ts';
import { createMixedPool } from './mixed-pool.ts';

/** Its fields are read at each dial, so they may change. */
export interface Destination {
  readonly instance: Instance;
  readonly connectTimeoutMs: number;
}

type DialDone = (outcome: TLSSocket | HttpFailure) => void;

/** How upstreams reach their instances. */
export interface Transport {
  /** Why nothing may be sent now, or undefined. */
  refusal(): string | undefined;
  /** Calls back once, and later than it returns. */
  dial(destination: Destination, alpn: readonly string[], done: DialDone): void;
  createPool(destination: Destination, protocol: string): HttpPool;
}

export interface TransportDeps {
  readonly clock: Clock;
  readonly credentials: () => Credentials | undefined;
  readonly registry: StreamRegistry;
}

const CLOSED = 'upstreams are closed';
const NO_CERTIFICATE = 'no certificate yet';
/** Limits apply to all instances of a cluster together, so a pool needs none of its own. */
const UNLIMITED = Number.MAX_SAFE_INTEGER;

/** Makes verified connections with mutual TLS. Each stands in the registry for as long as it is open. */
export class TlsTransport implements Transport {
  readonly #deps: TransportDeps;
  readonly #open = new Set<OpenStream>();
  #isClosed = false;

  constructor(deps: TransportDeps) {
    this.#deps = deps;
  }

  refusal(): string | undefined {
    if (this.#isClosed) return CLOSED;
    const { clock, credentials, registry } = this.#deps;
    const notAfterMs = credentials()?.notAfterMs;
    if (notAfterMs === undefined) return NO_CERTIFICATE;
    return registry.suspension ?? (notAfterMs <= clock.now() ? `own certificate expired ${new Date(notAfterMs).toISOString()}` : undefined);
  }

  dial(destination: Destination, alpn: readonly string[], done: DialDone): void {
    const { instance, connectTimeoutMs: timeoutMs } = destination;
    const failLater = (reason: string): void => queueMicrotask(() => done({ kind: 'connect', reason }));
    const credentials = this.#deps.credentials();
    const refusal = this.refusal();
    if (credentials === undefined || refusal !== undefined) return failLater(refusal ?? NO_CERTIFICATE);
    const onFailure = (failure: DialFailure): void => {
      if (failure.kind === 'wrong-identity') failure.socket.destroy();
      // A peer that only relays bytes may know none of the protocols, although its application does.
      if (failure.kind === 'no-alpn' && alpn.length > 0) this.dial(destination, [], done);
      else done({ kind: 'connect', reason: failure.reason });
    };
    const request = { instance, credentials, expected: identitiesOf(instance, credentials), alpn, timeoutMs };
    try {
      dialPeer(request, this.#deps.clock, (dialed) => done(this.#admit(dialed, credentials)), onFailure);
    } catch (error) {
      // Node throws for a port that is out of range.
      failLater(error instanceof Error ? error.message : String(error));
    }
  }

  createPool(destination: Destination, protocol: string): HttpPool {
    const { clock } = this.#deps;
    const dialHttp1: Dial = (done) => this.dial(destination, ['http/1.1'], done);
    const dialHttp2: Dial = (done) => this.dial(destination, ['h2'], done);
    const http2 = (): HttpPool => createHttp2Pool(dialHttp2, { clock, scheme: 'https', maxConcurrentRequests: UNLIMITED });
    return usesHttp2(protocol) ? http2() : createMixedPool(createHttp1Pool(dialHttp1, { clock }), http2);
  }

  close(): void {
    this.#isClosed = true;
    for (const stream of this.#open) stream.close(CLOSED);
  }

  /** The roots may have changed, or traffic may have been suspended, during the handshake. */
  #admit({ socket, peer }: DialedPeer, dialedWith: Credentials): TLSSocket | HttpFailure {
    const { clock, credentials, registry } = this.#deps;
    const verdict = reauthenticate(peer, credentials() ?? dialedWith, clock.now());
    const refusal = verdict.ok ? this.refusal() : verdict.reason;
    if (refusal !== undefined) {
      socket.destroy();
      return { kind: 'connect', reason: refusal };
    }
    const close = (reason: string): void => void socket.destroy(new Error(reason));
    const stream: OpenStream = { direction: 'upstream', peer, authenticatedMs: clock.now(), close };
    this.#open.add(stream);
    registry.add(stream);
    socket.once('close', () => {
      this.#open.delete(stream);
      registry.remove(stream);
    });
    return socket;
  }
}
