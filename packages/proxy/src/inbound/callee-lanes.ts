import type { TLSSocket } from 'node:tls';
import type { AuthenticatedPeer } from '@lictor/traffic/internal';
import { type Invitation, LISTENER_ID_BYTES, TICKET_BYTES } from '../tunnel/frame.ts';
import { Lane } from '../tunnel/lane.ts';
import { LoadGauge } from '../tunnel/load-gauge.ts';
import type { TunnelWire } from '../tunnel/wire.ts';
import type { InboundContext } from './context.ts';

/** An open tunnel that may join a lane. */
interface Invited {
  readonly wire: TunnelWire;
  readonly peer: AuthenticatedPeer;
  lane: Lane | undefined;
}

export interface IssuedInvitation extends Invitation {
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
  readonly #invited = new Map<string, Invited>();

  constructor(context: Pick<InboundContext, 'clock' | 'random'>) {
    this.#context = context;
    this.#listenerId = this.#randomHex(LISTENER_ID_BYTES);
  }

  invite(wire: TunnelWire, peer: AuthenticatedPeer): IssuedInvitation {
    const ticket = this.#randomHex(TICKET_BYTES);
    const invited: Invited = { wire, peer, lane: undefined };
    this.#invited.set(ticket, invited);
    const withdraw = (): void => {
      this.#invited.delete(ticket);
      invited.lane?.remove(wire);
    };
    return { listenerId: this.#listenerId, ticket, withdraw };
  }

  serve(socket: TLSSocket, peer: AuthenticatedPeer, onClosed: (error?: Error) => void): Lane {
    const gauge = new LoadGauge(this.#context.clock, (isBusy) => isBusy || lane.clear());
    const lane: Lane = new Lane(socket, {
      onJoin: (ticket) => {
        const invited = this.#invited.get(ticket);
        if (invited?.peer.uri !== peer.uri) return undefined;
        this.#invited.delete(ticket);
        invited.lane = lane;
        invited.wire.countIn(gauge);
        return invited.wire;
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
