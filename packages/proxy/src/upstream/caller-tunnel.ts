import type { Clock } from '@lictor/base';
import { type AuthenticatedPeer, type Handshake, type Host, REFUSAL, type Refusal } from '@lictor/traffic/internal';
import { TunnelConnection } from '../tunnel/connection.ts';
import type { TunnelStream } from '../tunnel/stream.ts';
import type { CallerLanes } from './caller-lanes.ts';

/** Receives a tunnel's events. The pool implements it. */
export interface CallerTunnelOwner {
  idle(tunnel: CallerTunnel): void;
  closed(tunnel: CallerTunnel): void;
}

export interface CallerTunnelDeps {
  readonly clock: Clock;
  readonly pool: CallerTunnelOwner;
  readonly lanes: CallerLanes;
}

/** Gets the answer to `open`, which is no refusal when the stream is accepted. */
type OpenHandler = (refusal?: Refusal) => void;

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
  #pending: OpenHandler | undefined;
  #leaveGroup: (() => void) | undefined;

  constructor({ socket, peer, generation }: Handshake, host: Host, { clock, pool, lanes }: CallerTunnelDeps) {
    this.key = host.key;
    this.peer = peer;
    this.generation = generation;
    this.#clock = clock;
    this.authenticatedMs = clock.now();
    this.#connection = new TunnelConnection(
      socket,
      'caller',
      {
        onAccept: (offer) => {
          if (offer !== undefined) this.#leaveGroup ??= lanes.add(this.#connection.wire, offer, host, peer);
          this.#pending?.();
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
  }

  get isRetired(): boolean {
    return this.#connection.isRetired;
  }

  /**
   * Opens a stream, which can be written to at once. The handler is called once. When `timeoutMs` passes without an answer, the stream
   * is refused and the tunnel is destroyed.
   */
  open(service: string, timeoutMs: number, handler: OpenHandler): TunnelStream {
    const timer = this.#clock.setTimer(timeoutMs, () => {
      this.#pending?.({ code: REFUSAL.unavailable, reason: `no answer within ${Math.round(timeoutMs)} ms` });
      this.#connection.destroy();
    });
    this.#pending = (refusal) => {
      this.#pending = undefined;
      timer.cancel();
      handler(refusal);
    };
    return this.#connection.open(service);
  }

  end(): void {
    this.#connection.end();
  }
}
