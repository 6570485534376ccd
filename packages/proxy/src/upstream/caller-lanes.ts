import type { Clock } from '@lictor/base';
import type { AuthenticatedPeer, Handshake, Host, TlsTransport } from '@lictor/traffic/internal';
import { type LaneOffer, LANE_PROTOCOL, TUNNEL_OFFER } from '../tunnel/frame.ts';
import { Lane } from '../tunnel/lane.ts';
import { LoadGauge } from '../tunnel/load-gauge.ts';
import type { TunnelWire } from '../tunnel/wire.ts';

/** A lane that has failed, or has reached another thread or process than its tunnels, is dialled again after this time. */
const REDIAL_MS = 5000;

/** The tunnels that end at one listener of one instance, and so can share a lane. */
interface Group {
  readonly gauge: LoadGauge;
  readonly wires: Set<TunnelWire>;
  /** The tickets of the tunnels that have not joined a lane yet. */
  readonly tickets: Map<TunnelWire, string>;
  lane: Lane | undefined;
  nextDialMs: number;
}

/** The caller's side of lanes: it groups the tunnels of a proxy, and opens a lane for a group when that is busy. */
export class CallerLanes {
  readonly #clock: Clock;
  readonly #transport: TlsTransport;
  readonly #groups = new Map<string, Group>();
  #openCount = 0;

  constructor(clock: Clock, transport: TlsTransport) {
    this.#clock = clock;
    this.#transport = transport;
  }

  get openCount(): number {
    return this.#openCount;
  }

  /** Adds a tunnel to which its callee has offered a lane. Returns the function to call when the tunnel has closed. */
  add(wire: TunnelWire, { listenerId, ticket }: LaneOffer, host: Host, peer: AuthenticatedPeer): () => void {
    const key = keyOf(host, peer, listenerId);
    const group = this.#groups.get(key) ?? this.#createGroup(key, host);
    group.wires.add(wire);
    wire.countIn(group.gauge);
    if (group.lane === undefined) group.tickets.set(wire, ticket);
    else wire.join(group.lane, ticket);
    return () => {
      group.wires.delete(wire);
      group.tickets.delete(wire);
      group.lane?.remove(wire);
      if (group.wires.size > 0) return;
      group.gauge.stop();
      this.#groups.delete(key);
    };
  }

  #createGroup(key: string, host: Host): Group {
    const gauge = new LoadGauge(this.#clock, (isBusy) => (isBusy ? this.#dial(group, host) : group.lane?.clear()));
    const group: Group = { gauge, wires: new Set(), tickets: new Map(), lane: undefined, nextDialMs: -Infinity };
    this.#groups.set(key, group);
    return group;
  }

  /** A failure is not reported, because the tunnels work without a lane. */
  #dial(group: Group, host: Host): void {
    const nowMs = this.#clock.monotonic();
    if (group.lane !== undefined || group.tickets.size === 0 || nowMs < group.nextDialMs) return;
    group.nextDialMs = nowMs + REDIAL_MS;
    // Behind a mesh gateway, the connection may reach an older sidecar. That one takes it for a tunnel, which closes without an error.
    this.#transport.handshake(host, [LANE_PROTOCOL, ...TUNNEL_OFFER], host.connectTimeoutMs, (outcome) => {
      if ('kind' in outcome) return void (outcome.kind === 'wrong-identity' && outcome.socket.destroy());
      if (outcome.socket.alpnProtocol === LANE_PROTOCOL) this.#awaitHello(outcome, host);
      else outcome.socket.destroySoon();
    });
  }

  /** The lane serves the group of the listener that it has reached, which need not be the one that it was dialled for. */
  #awaitHello({ socket, peer }: Handshake, host: Host): void {
    let group: Group | undefined;
    const timer = this.#clock.setTimer(host.connectTimeoutMs, () => lane.destroy());
    const lane: Lane = new Lane(socket, {
      onHello: (listenerId) => {
        timer.cancel();
        const reached = this.#groups.get(keyOf(host, peer, listenerId));
        if (group !== undefined || reached === undefined || reached.lane !== undefined || reached.tickets.size === 0) return lane.end();
        group = reached;
        group.lane = lane;
        this.#openCount++;
        for (const [wire, ticket] of group.tickets) wire.join(lane, ticket);
        group.tickets.clear();
      },
      onClosed: () => {
        timer.cancel();
        if (group === undefined) return;
        group.lane = undefined;
        this.#openCount--;
      },
    });
  }
}

function keyOf(host: Host, peer: AuthenticatedPeer, listenerId: string): string {
  return `${host.key} ${peer.uri} ${listenerId}`;
}
