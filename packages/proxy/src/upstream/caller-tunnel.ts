import type { Clock } from '@lictor/base';
import { type AuthenticatedPeer, type Handshake, type Host, REFUSAL, type Refusal, setIoTimer } from '@lictor/traffic/internal';
import { TunnelConnection } from '../tunnel/connection.ts';
import type { OpenTunnels } from '../tunnel/open-tunnels.ts';
import type { TunnelStream } from '../tunnel/stream.ts';
import type { CallerLanes } from './caller-lanes.ts';

/** Receives a tunnel's events. The pool implements it. */
export interface CallerTunnelOwner {
  idle(tunnel: CallerTunnel): void;
  /** The tunnel has not answered `open`. */
  silent(tunnel: CallerTunnel): void;
  closed(tunnel: CallerTunnel): void;
}

export interface CallerTunnelDeps {
  readonly clock: Clock;
  readonly pool: CallerTunnelOwner;
  readonly lanes: CallerLanes;
  readonly tunnels: OpenTunnels;
}

/** Gets the answer to `open`. The refusal is `stale` when the tunnel has closed or stayed silent, which says nothing about the instance. */
type OpenHandler = (answer: TunnelStream | Refusal) => void;

/** The caller's side of one tunnel. */
export class CallerTunnel {
  /** Identifies the instance, and so the tunnel's place in the pool. */
  readonly key: string;
  readonly peer: AuthenticatedPeer;
  /** Wall-clock time of the handshake. */
  readonly authenticatedMs: number;
  /** Generation of the credentials that the handshake used. */
  readonly generation: number;
  readonly #connection: TunnelConnection;
  readonly #clock: Clock;
  readonly #pool: CallerTunnelOwner;
  #pending: OpenHandler | undefined;
  #leaveGroup: (() => void) | undefined;

  constructor({ socket, peer, generation }: Handshake, host: Host, { clock, pool, lanes, tunnels }: CallerTunnelDeps) {
    this.key = host.key;
    this.peer = peer;
    this.generation = generation;
    this.#clock = clock;
    this.#pool = pool;
    this.authenticatedMs = clock.now();
    this.#connection = new TunnelConnection(
      socket,
      'caller',
      {
        onAccept: (stream, offer) => {
          if (offer !== undefined) this.#leaveGroup ??= lanes.add(this.#connection.wire, offer, host, peer);
          this.#pending?.(stream);
        },
        onRefuse: (refusal) => this.#pending?.(refusal),
        onIdle: () => pool.idle(this),
        onRetire: () => {
          if (this.#connection.isIdle) this.#connection.end();
        },
        onClosed: (error) => {
          this.#leaveGroup?.();
          pool.closed(this);
          this.#pending?.({ code: REFUSAL.stale, reason: error?.message ?? 'tunnel closed by peer' });
        },
      },
      clock,
    );
    tunnels.add(this.#connection);
  }

  get isRetired(): boolean {
    return this.#connection.isRetired;
  }

  /** Opens a stream, and calls the handler once. When `timeoutMs` passes without an answer, the tunnel is closed. */
  open(service: string, timeoutMs: number, handler: OpenHandler): void {
    const timer = setIoTimer(this.#clock, timeoutMs, () => {
      this.#pool.silent(this);
      this.#pending?.({ code: REFUSAL.stale, reason: `no answer within ${Math.round(timeoutMs)} ms` });
      this.abandon();
    });
    this.#pending = (answer) => {
      this.#pending = undefined;
      timer.cancel();
      handler(answer);
    };
    this.#connection.open(service);
  }

  abandon(): void {
    this.#connection.abandon();
  }

  end(): void {
    this.#connection.end();
  }
}
