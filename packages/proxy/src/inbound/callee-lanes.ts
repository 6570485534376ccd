import type { TLSSocket } from 'node:tls';
import type { AuthenticatedPeer } from '@lictor/traffic/internal';
import { type LaneOffer, LISTENER_ID_BYTES, TICKET_BYTES } from '../tunnel/frame.ts';
import { Lane } from '../tunnel/lane.ts';
import { LoadGauge } from '../tunnel/load-gauge.ts';
import type { TunnelWire } from '../tunnel/wire.ts';
import type { InboundContext } from './context.ts';

/** An open tunnel that may join a lane. */
interface JoinableTunnel {
  readonly wire: TunnelWire;
  readonly peer: AuthenticatedPeer;
  lane: Lane | undefined;
}

export interface IssuedLaneOffer extends LaneOffer {
  /** Must be called when the tunnel has closed. */
  withdraw(): void;
}

/**
 * The callee's side of lanes, for one listener in one thread. A lane is not authorised and opens no stream. It only carries bytes for the
 * tunnels whose secret tickets it shows, and whose caller has its own identity.
 */
export class CalleeLanes {
  readonly #context: Pick<InboundContext, 'clock' | 'random'>;
  readonly #listenerId: string;
  readonly #byTicket = new Map<string, JoinableTunnel>();

  constructor(context: Pick<InboundContext, 'clock' | 'random'>) {
    this.#context = context;
    this.#listenerId = this.#randomHex(LISTENER_ID_BYTES);
  }

  offer(wire: TunnelWire, peer: AuthenticatedPeer): IssuedLaneOffer {
    const ticket = this.#randomHex(TICKET_BYTES);
    const tunnel: JoinableTunnel = { wire, peer, lane: undefined };
    this.#byTicket.set(ticket, tunnel);
    const withdraw = (): void => {
      this.#byTicket.delete(ticket);
      tunnel.lane?.remove(wire);
    };
    return { listenerId: this.#listenerId, ticket, withdraw };
  }

  serve(socket: TLSSocket, peer: AuthenticatedPeer, onClosed: (error?: Error) => void): Lane {
    const gauge = new LoadGauge(this.#context.clock, (isBusy) => isBusy || lane.clear());
    const lane: Lane = new Lane(socket, {
      onJoin: (ticket) => {
        const tunnel = this.#byTicket.get(ticket);
        if (tunnel?.peer.uri !== peer.uri) return undefined;
        this.#byTicket.delete(ticket);
        tunnel.lane = lane;
        tunnel.wire.countIn(gauge);
        return tunnel.wire;
      },
      onClosed: (error) => {
        gauge.stop();
        onClosed(error);
      },
    });
    lane.greet(this.#listenerId);
    return lane;
  }

  #randomHex(bytes: number): string {
    return Buffer.from(this.#context.random.bytes(bytes)).toString('hex');
  }
}
