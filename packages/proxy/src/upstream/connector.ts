import type { TLSSocket } from 'node:tls';
import type { Clock } from '@lictor/base';
import {
  type AuthenticatedPeer,
  type ByteEnd,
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
import { TUNNEL_OFFER } from '../tunnel/frame.ts';
import type { OpenTunnels } from '../tunnel/open-tunnels.ts';
import type { CallerLanes } from './caller-lanes.ts';
import { CallerTunnel } from './caller-tunnel.ts';
import type { TunnelPool } from './tunnel-pool.ts';

export interface ConnectorDeps {
  readonly clock: Clock;
  readonly pool: TunnelPool;
  readonly lanes: CallerLanes;
  readonly tunnels: OpenTunnels;
  readonly transport: TlsTransport;
}

/** A stream that an instance has accepted. */
export interface AcceptedStream {
  readonly end: ByteEnd;
  readonly peer: AuthenticatedPeer;
  /** Wall-clock time at which the peer's certificate was checked. */
  readonly authenticatedMs: number;
  readonly transport: 'tls' | 'tunnel';
}

type AttemptDone = (outcome: { readonly connection: AcceptedStream } | Refusal) => void;

const ABANDONED: Refusal = { code: REFUSAL.reset, reason: 'the application has disconnected' };
/**
 * A pooled tunnel gets this share of an attempt's time, up to a limit. The rest is for a new connection, which needs three round trips where
 * the pooled tunnel needs one.
 */
const POOLED_SHARE = 1 / 4;
const MAX_POOLED_MS = 1250;

/**
 * Connects one of the application's streams to the host that the load balancer has picked. It uses a pooled tunnel or a new one, or a TLS
 * connection of its own when the host does not speak the tunnel protocol.
 */
export class Connector implements Dialer<AcceptedStream> {
  readonly timeoutMs: number | undefined;
  readonly #counted: CountedStream;
  readonly #deps: ConnectorDeps;

  constructor(counted: CountedStream, timeoutMs: number | undefined, deps: ConnectorDeps) {
    this.timeoutMs = timeoutMs;
    this.#counted = counted;
    this.#deps = deps;
  }

  onAttempt(name: ClusterName): void {
    this.#counted.attempt(name);
  }

  dialHost(host: Host, timeoutMs: number, done: AttemptDone): void {
    const { clock, pool } = this.#deps;
    const pooled = pool.take(host.key);
    if (pooled === undefined) return this.#connect(host, timeoutMs, done);
    const pooledMs = Math.min(timeoutMs * POOLED_SHARE, MAX_POOLED_MS);
    const startedMs = clock.monotonic();
    this.#openStream(pooled, host, pooledMs, (outcome) => {
      if (!('code' in outcome) || outcome.code !== REFUSAL.stale) return done(outcome);
      // A pooled tunnel may be dead or have outlived its credentials. That is no failure of the host, so the same host is dialled again.
      this.#connect(host, timeoutMs - Math.min(clock.monotonic() - startedMs, pooledMs), done);
    });
  }

  discard({ end }: AcceptedStream): void {
    end.abort(ABANDONED);
  }

  #connect(host: Host, timeoutMs: number, done: AttemptDone): void {
    this.#deps.transport.handshake(host, TUNNEL_OFFER, timeoutMs, (outcome) => {
      if ('kind' in outcome) done(this.#refusalOf(outcome));
      else if (isTunnel(outcome.socket)) this.#openStream(new CallerTunnel(outcome, host, this.#deps), host, timeoutMs, done);
      else this.#useConnection(outcome, host, timeoutMs, done);
    });
  }

  #useConnection({ socket, peer }: Handshake, host: Host, timeoutMs: number, done: AttemptDone): void {
    const { clock } = this.#deps;
    readAdmission(socket, timeoutMs, clock, (refusal) => {
      if (refusal !== undefined) done(refusedBy(host.instance, refusal));
      else done({ connection: { end: new SocketEnd(socket), peer, authenticatedMs: clock.now(), transport: 'tls' } });
    });
  }

  #openStream(tunnel: CallerTunnel, { instance }: Host, timeoutMs: number, done: AttemptDone): void {
    const { peer, authenticatedMs } = tunnel;
    // Older proxies compare the service name case-sensitively, so it is spelled as in their certificate.
    tunnel.open(peer.id.kind === 'service' ? peer.id.service : instance.service, timeoutMs, (answer) =>
      done('code' in answer ? refusedBy(instance, answer) : { connection: { end: answer, peer, authenticatedMs, transport: 'tunnel' } }),
    );
  }

  /** Converts a failed handshake to a refusal. A sidecar with the wrong identity is sent the reason, because its operator has to fix it. */
  #refusalOf(failure: DialFailure): Refusal {
    if (failure.kind === 'wrong-identity') {
      if (isTunnel(failure.socket)) refuseTunnel(failure.socket, 'caller', failure.reason, this.#deps.clock);
      else failure.socket.destroy();
    }
    return unavailable(failure.reason);
  }
}

function isTunnel({ alpnProtocol }: TLSSocket): boolean {
  return TUNNEL_OFFER.includes(alpnProtocol || '');
}
