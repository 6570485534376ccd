import type { BroadcastQueue } from './broadcast-queue.ts';
import { type NodeView, noEffects, type SwimEffects } from './effects.ts';
import { Gossiper } from './gossiper.ts';
import { isLive, viewOf } from './member-table.ts';
import type { Address, Message, StreamMessage } from './message.ts';
import type { SwimDeps, SwimOptions } from './options.ts';
import { Prober } from './prober.ts';
import { PushPull } from './push-pull.ts';
import { Relays } from './relays.ts';
import { broadcastLeave, broadcastSelf, expireSuspicions, handleAlive, handleDead, handleSuspect } from './rumours.ts';
import { SwimState } from './state.ts';

/**
 * Membership by gossip (SWIM: Das, Gupta, Motivala 2002; Lifeguard: Dadgar, Phillips, Currey 2017), as a core without I/O.
 *
 * 1. The driver passes in messages and the time, and after each call carries out the result of `takeEffects` in order.
 * 2. `dueMs` tells when to call `tick` next. A later call only delays detection.
 * 3. Times are in milliseconds of any origin and never decrease.
 * 4. A member refutes reports about itself with a higher incarnation; no other member creates incarnations for it.
 */
export class Swim {
  readonly #state: SwimState;
  readonly #prober: Prober;
  readonly #relays: Relays;
  readonly #pushPull: PushPull;
  readonly #gossiper: Gossiper;

  /** `appQueues`: the broadcast queues of the layer above, the most important first. */
  constructor(options: SwimOptions, deps: SwimDeps, nowMs: number, appQueues: readonly BroadcastQueue[] = []) {
    this.#state = new SwimState(options, deps, nowMs, appQueues);
    this.#prober = new Prober(this.#state);
    this.#relays = new Relays(this.#state);
    this.#pushPull = new PushPull(this.#state);
    this.#gossiper = new Gossiper(this.#state);
    this.#state.broadcast(this.#state.aliveOfSelf());
  }

  get self(): NodeView {
    return viewOf(this.#state.self);
  }

  /** The local health score; 0 is healthy. */
  get health(): number {
    return this.#state.health;
  }

  /** The number of alive and suspected members, including this one. */
  get live(): number {
    return this.#state.table.live;
  }

  get queued(): number {
    return this.#state.ownRumour.size + this.#state.rumours.size;
  }

  /** The time at which `tick` has something to do. */
  get dueMs(): number {
    let dueMs = Math.min(this.#prober.dueMs, this.#relays.dueMs, this.#pushPull.dueMs, this.#gossiper.dueMs);
    for (const { suspicion } of this.#state.table.suspects) dueMs = Math.min(dueMs, suspicion?.deadlineMs ?? Infinity);
    return dueMs;
  }

  /** All known members, including dead ones until they are removed. */
  members(): NodeView[] {
    return [...this.#state.table.nodes()].map(viewOf);
  }

  member(name: string): NodeView | undefined {
    const node = this.#state.table.get(name);
    return node === undefined ? undefined : viewOf(node);
  }

  /** Picks up to `count` random living members, excluding this one. */
  pick(count: number, isWanted: (node: NodeView) => boolean = () => true): NodeView[] {
    return this.#state.table.pick(count, (node) => this.#state.isLiveOther(node) && isWanted(viewOf(node))).map(viewOf);
  }

  takeEffects(): SwimEffects {
    const { effects } = this.#state;
    this.#state.effects = noEffects();
    return effects;
  }

  tick(nowMs: number): void {
    this.#advance(nowMs);
    this.#relays.tick();
    this.#prober.tick();
    expireSuspicions(this.#state);
    this.#pushPull.tick();
    this.#gossiper.tick();
  }

  /** Handles the messages of one datagram. */
  receive(from: Address, messages: readonly Message[], nowMs: number): void {
    this.#advance(nowMs);
    for (const message of messages) this.#handle(from, message);
  }

  /** Handles a message that a peer sent on a stream. The answer is a reply to `exchange` in the effects. */
  receiveStream(exchange: number, request: StreamMessage, nowMs: number): void {
    this.#advance(nowMs);
    const { replies } = this.#state.effects;
    if (request.type === 'push-pull') replies.push({ exchange, message: this.#pushPull.answer(request) });
    else if (request.type === 'ping' && request.node === this.#state.self.name)
      replies.push({ exchange, message: this.#relays.ackOf(request) });
    else replies.push({ exchange, message: { type: 'refused', reason: `this member does not answer ${request.type}` } });
  }

  /** @returns the reason for a failure; undefined if the exchange succeeded */
  streamAnswered(id: number, answer: StreamMessage, nowMs: number): string | undefined {
    this.#advance(nowMs);
    if (answer.type !== 'ack') return this.#pushPull.answered(id, answer);
    this.#prober.streamAck(answer);
    return undefined;
  }

  streamFailed(id: number, nowMs: number): void {
    this.#advance(nowMs);
    this.#pushPull.failed(id);
  }

  /** @returns the id of the stream request whose outcome decides the join */
  join(address: Address, nowMs: number): number {
    this.#advance(nowMs);
    return this.#pushPull.begin(address, true);
  }

  /** Sends an application message to one address, with as many broadcasts as fit. */
  sendApp(to: Address, payload: Uint8Array, nowMs: number): void {
    this.#advance(nowMs);
    this.#state.send(to, [{ type: 'app', payload }]);
  }

  setTags(tags: Readonly<Record<string, string>>, nowMs: number): void {
    this.#advance(nowMs);
    this.#state.self.tags = tags;
    if (!this.#state.hasLeft) broadcastSelf(this.#state, 0);
  }

  leave(nowMs: number): void {
    this.#advance(nowMs);
    if (!this.#state.hasLeft) broadcastLeave(this.#state);
  }

  /** Whether enough members have been told that this one leaves. */
  get isLeaveSent(): boolean {
    const { hasLeft, table, ownRumour } = this.#state;
    return hasLeft && (table.live === 0 || ownRumour.size === 0);
  }

  /** @deprecated Use `isLeaveSent`. */
  get isLeaveSpread(): boolean {
    return this.isLeaveSent;
  }

  /** Removes a dead member from the table. If it is heard of again, it counts as new. */
  forget(name: string): void {
    const node = this.#state.table.get(name);
    if (node === undefined || node === this.#state.self || isLive(node)) return;
    this.#prober.forget(node);
    this.#state.table.remove(node);
  }

  #advance(nowMs: number): void {
    this.#state.nowMs = Math.max(this.#state.nowMs, nowMs);
  }

  #handle(from: Address, message: Message): void {
    switch (message.type) {
      case 'ping':
        return this.#relays.ping(from, message);
      case 'ping-request':
        return this.#relays.request(from, message);
      case 'ack':
        this.#relays.ack(message);
        return this.#prober.ack(message);
      case 'nack':
        return this.#prober.nack(from, message);
      case 'app':
        return this.#state.event({ type: 'app', from, payload: message.payload });
      case 'alive':
        return handleAlive(this.#state, message, true);
      case 'suspect':
        return handleSuspect(this.#state, message);
      case 'dead':
        return handleDead(this.#state, message);
    }
  }
}
