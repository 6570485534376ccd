import { buddyMessages } from './rumours.ts';
import { type AckMessage, type Address, type Message, NO_BYTES, type PingMessage, type PingRequestMessage } from './message.ts';
import type { SwimState } from './state.ts';

/** The maximum number of pings on behalf of others at a time. */
const MAX_RELAYS = 1024;
/** The nack must reach the requester before its probe ends (Lifeguard V: 80 % of the timeout). */
const NACK_SHARE = 0.8;

interface Relay {
  readonly to: Address;
  readonly seq: number;
  readonly nackAtMs: number;
  readonly endsAtMs: number;
  isNacked: boolean;
}

/** Answers pings, and sends pings on behalf of other members. */
export class Relays {
  readonly #state: SwimState;
  /** Open relays by the sequence number of this member's own ping, in order of their start. */
  readonly #relays = new Map<number, Relay>();

  constructor(state: SwimState) {
    this.#state = state;
  }

  get dueMs(): number {
    let dueMs = Infinity;
    for (const { isNacked, nackAtMs, endsAtMs } of this.#relays.values()) dueMs = Math.min(dueMs, isNacked ? endsAtMs : nackAtMs);
    return dueMs;
  }

  /** Answers only pings for this member, since its address may have had another owner. */
  ping(from: Address, ping: PingMessage): void {
    const state = this.#state;
    if (ping.node !== state.self.name) return;
    const sender = state.table.get(ping.from);
    const warning = sender === undefined || sender === state.self ? [] : buddyMessages(state, sender);
    state.send(from, [this.ackOf(ping), ...warning]);
  }

  ackOf({ seq }: PingMessage): AckMessage {
    return { type: 'ack', seq, payload: this.#state.deps.ackPayload?.() ?? NO_BYTES };
  }

  /** Pings only known members at their known addresses, so that a peer cannot direct this member's datagrams at others. */
  request(from: Address, { node, seq, address }: PingRequestMessage): void {
    const state = this.#state;
    const target = state.table.get(node);
    if (target === undefined || !state.isLiveOther(target) || target.address !== address) return state.send(from, [{ type: 'nack', seq }]);
    if (this.#relays.size >= MAX_RELAYS) return state.notice({ type: 'dropped', what: 'relay' });
    const own = state.nextSeq();
    const { probeTimeoutMs, probeIntervalMs } = state.options;
    const times = { nackAtMs: state.nowMs + NACK_SHARE * probeTimeoutMs, endsAtMs: state.nowMs + probeIntervalMs };
    this.#relays.set(own, { to: from, seq, ...times, isNacked: false });
    const ping: Message = { type: 'ping', seq: own, node, from: state.self.name };
    state.send(target.address, [ping, ...buddyMessages(state, target)]);
  }

  ack({ seq, payload }: AckMessage): void {
    const relay = this.#relays.get(seq);
    if (relay === undefined) return;
    this.#relays.delete(seq);
    this.#state.send(relay.to, [{ type: 'ack', seq: relay.seq, payload }]);
  }

  tick(): void {
    const { nowMs } = this.#state;
    for (const [own, relay] of this.#relays) {
      if (!relay.isNacked && nowMs >= relay.nackAtMs) {
        relay.isNacked = true;
        this.#state.send(relay.to, [{ type: 'nack', seq: relay.seq }]);
      }
      if (nowMs >= relay.endsAtMs) this.#relays.delete(own);
    }
  }
}
