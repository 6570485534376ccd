import type { Clock } from '@lictor/protocol';
import {
  type AuthenticatedPeer,
  type ClusterName,
  type Dialer,
  type DialFailure,
  type Handshake,
  type Host,
  readVerdict,
  REFUSAL,
  type Refusal,
  refusedBy,
  SocketEnd,
  type TlsTransport,
  unavailable,
} from '@lictor/traffic/internal';
import type { CountedStream } from '../observe/stream-metrics.ts';
import { TunnelConnection } from '../tunnel/connection.ts';
import { TUNNEL_PROTOCOL } from '../tunnel/frame.ts';
import { CallerTunnel } from './caller-tunnel.ts';
import type { TunnelPool } from './tunnel-pool.ts';
import type { UpstreamEnd } from './upstream-end.ts';

export interface ConnectorDeps {
  readonly clock: Clock;
  readonly pool: TunnelPool;
  readonly transport: TlsTransport;
}

/** An instance has accepted the stream. */
export interface AcceptedStream {
  readonly peer: AuthenticatedPeer;
  /** Wall-clock time at which the peer's certificate was checked. */
  readonly authenticatedMs: number;
  readonly transport: 'tls' | 'tunnel';
}

type AttemptDone = (outcome: { readonly connection: AcceptedStream } | Refusal) => void;

const ABANDONED: Refusal = { code: REFUSAL.reset, reason: 'the application has disconnected' };

/** Leads one of the application's streams to the host that the dial loop has picked: in a kept tunnel, a new one, or a connection of its own. */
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
      // A kept tunnel may have closed or outlived its credentials, which says nothing about the host.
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

  /** A dial is cancelled only when the stream's end has closed, and that has closed its target too. */
  discard(): void {}

  #useTunnel({ socket, peer, generation }: Handshake, host: Host, timeoutMs: number, done: AttemptDone): void {
    const { clock, pool } = this.#deps;
    const tunnel = new CallerTunnel(socket, host.key, peer, generation, pool, clock);
    if (!this.#end.isClosed) return this.#openStream(tunnel, host, timeoutMs, done);
    pool.idle(tunnel);
    done(ABANDONED);
  }

  #useConnection({ socket, peer }: Handshake, host: Host, timeoutMs: number, done: AttemptDone): void {
    const { clock } = this.#deps;
    readVerdict(socket, timeoutMs, clock, (refusal) => {
      if (refusal !== undefined) return done(refusedBy(host.instance, refusal));
      if (this.#end.isClosed) {
        socket.destroy();
        return done(ABANDONED);
      }
      this.#end.tryTarget(new SocketEnd(socket.pause()));
      done({ connection: { peer, authenticatedMs: clock.now(), transport: 'tls' } });
    });
  }

  /** No byte of a refused stream has been delivered, so another instance may be tried. */
  #openStream(tunnel: CallerTunnel, { instance }: Host, timeoutMs: number, done: AttemptDone): void {
    const { peer, authenticatedMs } = tunnel;
    // Older proxies compare the name exactly, so it must be spelled as in their certificate.
    const stream = tunnel.open(peer.id.kind === 'service' ? peer.id.service : instance.service, timeoutMs, {
      onAccepted: () => done({ connection: { peer, authenticatedMs, transport: 'tunnel' } }),
      onRefused: ({ code, reason }) => {
        if (this.#end.isClosed) done(ABANDONED);
        else done(refusedBy(instance, code === REFUSAL.reset ? unavailable(reason) : { code, reason }));
      },
    });
    this.#end.tryTarget(stream);
  }

  /** A sidecar with the wrong identity is told so, because its operator is the one who can mend it. */
  #refusalOf(failure: DialFailure): Refusal {
    if (failure.kind === 'wrong-identity' && failure.socket.alpnProtocol === TUNNEL_PROTOCOL) {
      const nothing = (): void => undefined;
      const events = { onIdle: nothing, onRetire: nothing, onClosed: nothing };
      new TunnelConnection(failure.socket, 'caller', events, this.#deps.clock).refuse({
        code: REFUSAL.unauthenticated,
        reason: failure.reason,
      });
    } else if (failure.kind === 'wrong-identity') failure.socket.destroy();
    return unavailable(failure.reason);
  }
}
