import type { Clock } from '@lictor/base';
import {
  type AuthenticatedPeer,
  type ClusterName,
  type Dialer,
  type DialFailure,
  type Handshake,
  type Host,
  readAdmission,
  REFUSAL,
  type Refusal,
  refusedBy,
  SocketEnd,
  type TlsTransport,
  unavailable,
} from '@lictor/traffic/internal';
import type { CountedStream } from '../observe/stream-metrics.ts';
import { refuseTunnel } from '../tunnel/connection.ts';
import { TUNNEL_PROTOCOL } from '../tunnel/frame.ts';
import type { CallerLanes } from './caller-lanes.ts';
import { CallerTunnel } from './caller-tunnel.ts';
import type { TunnelPool } from './tunnel-pool.ts';
import type { UpstreamEnd } from './upstream-end.ts';

export interface ConnectorDeps {
  readonly clock: Clock;
  readonly pool: TunnelPool;
  readonly lanes: CallerLanes;
  readonly transport: TlsTransport;
}

/** A stream that an instance has accepted. */
export interface AcceptedStream {
  readonly peer: AuthenticatedPeer;
  /** Wall-clock time at which the peer's certificate was checked. */
  readonly authenticatedMs: number;
  readonly transport: 'tls' | 'tunnel';
}

type AttemptDone = (outcome: { readonly connection: AcceptedStream } | Refusal) => void;

const ABANDONED: Refusal = { code: REFUSAL.reset, reason: 'the application has disconnected' };

/**
 * Connects one of the application's streams to the host that the load balancer has picked. It uses a pooled tunnel or a new one, or a TLS
 * connection of its own when the host does not speak the tunnel protocol.
 */
export class Connector implements Dialer<AcceptedStream> {
  readonly timeoutMs: number | undefined;
  readonly #end: UpstreamEnd;
  readonly #counted: CountedStream;
  readonly #deps: ConnectorDeps;

  /** @param end The far end of the application's connection, already attached */
  constructor(end: UpstreamEnd, counted: CountedStream, timeoutMs: number | undefined, deps: ConnectorDeps) {
    this.timeoutMs = timeoutMs;
    this.#end = end;
    this.#counted = counted;
    this.#deps = deps;
  }

  onAttempt(name: ClusterName): void {
    this.#counted.attempt(name);
  }

  dialHost(host: Host, timeoutMs: number, done: AttemptDone): void {
    const { pool, transport } = this.#deps;
    const pooled = pool.take(host.key);
    if (pooled !== undefined) {
      // A pooled tunnel may have closed or outlived its credentials. That is no failure of the host, so the same host is dialled again.
      return this.#openStream(pooled, host, timeoutMs, (outcome) =>
        'code' in outcome && outcome.code === REFUSAL.stale ? this.dialHost(host, timeoutMs, done) : done(outcome),
      );
    }
    transport.handshake(host, [TUNNEL_PROTOCOL], timeoutMs, (outcome) => {
      if ('kind' in outcome) return done(this.#refusalOf(outcome));
      if (outcome.socket.alpnProtocol === TUNNEL_PROTOCOL) this.#useTunnel(outcome, host, timeoutMs, done);
      else this.#useConnection(outcome, host, timeoutMs, done);
    });
  }

  /** There is nothing to discard: a dial is cancelled only when the `UpstreamEnd` has closed, which has closed its connection too. */
  discard(): void {}

  #useTunnel(handshake: Handshake, host: Host, timeoutMs: number, done: AttemptDone): void {
    const tunnel = new CallerTunnel(handshake, host, this.#deps);
    if (!this.#end.isClosed) return this.#openStream(tunnel, host, timeoutMs, done);
    this.#deps.pool.idle(tunnel);
    done(ABANDONED);
  }

  #useConnection({ socket, peer }: Handshake, host: Host, timeoutMs: number, done: AttemptDone): void {
    const { clock } = this.#deps;
    readAdmission(socket, timeoutMs, clock, (refusal) => {
      if (refusal !== undefined) return done(refusedBy(host.instance, refusal));
      if (this.#end.isClosed) {
        socket.destroy();
        return done(ABANDONED);
      }
      this.#end.tryTarget(new SocketEnd(socket.pause()));
      done({ connection: { peer, authenticatedMs: clock.now(), transport: 'tls' } });
    });
  }

  /** Opens the stream in a tunnel. A refused stream has delivered no byte to the destination, so another instance may be tried. */
  #openStream(tunnel: CallerTunnel, { instance }: Host, timeoutMs: number, done: AttemptDone): void {
    const { peer, authenticatedMs } = tunnel;
    // Older proxies compare the service name case-sensitively, so it is spelled as in their certificate.
    const stream = tunnel.open(peer.id.kind === 'service' ? peer.id.service : instance.service, timeoutMs, (refusal) => {
      if (refusal === undefined) done({ connection: { peer, authenticatedMs, transport: 'tunnel' } });
      else if (this.#end.isClosed) done(ABANDONED);
      else done(refusedBy(instance, refusal.code === REFUSAL.reset ? unavailable(refusal.reason) : refusal));
    });
    this.#end.tryTarget(stream);
  }

  /** Converts a failed handshake to a refusal. A sidecar with the wrong identity is sent the reason, because its operator has to fix it. */
  #refusalOf(failure: DialFailure): Refusal {
    if (failure.kind === 'wrong-identity') {
      if (failure.socket.alpnProtocol === TUNNEL_PROTOCOL) refuseTunnel(failure.socket, 'caller', failure.reason, this.#deps.clock);
      else failure.socket.destroy();
    }
    return unavailable(failure.reason);
  }
}
