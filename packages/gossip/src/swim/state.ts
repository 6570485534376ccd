import { randomInteger } from '@lictor/base';
import { assert } from '@lictor/protocol/internal';
import { BroadcastQueue, MAX_PIGGYBACKED } from './broadcast-queue.ts';
import { noEffects, type Notice, type PendingEffects, type SwimEvent } from './effects.ts';
import { isLive, MemberTable, type Node, viewOf } from './member-table.ts';
import type { Address, AliveMessage, Message, Rumour } from './message.ts';
import type { SwimDeps, SwimOptions } from './options.ts';
import { RecentConflicts } from './ownership.ts';
import { retransmitLimit } from './scale.ts';

const MAX_SEQ = 2 ** 32;

/** The state that all parts of the core share. */
export class SwimState {
  readonly options: SwimOptions;
  readonly deps: SwimDeps;
  readonly table: MemberTable;
  readonly rumours: BroadcastQueue;
  /** This member's news about itself goes first, because a refutation must not wait behind thousands of other broadcasts. */
  readonly ownRumour = new BroadcastQueue(1);
  readonly conflicts = new RecentConflicts();
  /** Broadcasts of the layer above, which use the space that SWIM's broadcasts leave. */
  readonly appQueues: readonly BroadcastQueue[];
  readonly self: Node;
  effects: PendingEffects = noEffects();
  nowMs: number;
  /** This member has announced that it leaves, so it no longer refutes. */
  hasLeft = false;
  /**
   * A member's estimate of its own health (Lifeguard IV-A): a member that is slow itself takes others for dead. The score rises with failed
   * probes, with relays that stay silent, and with each refutation. It falls with successful probes. It is 0 for a healthy member.
   */
  health = 0;
  #seq: number;

  constructor(options: SwimOptions, deps: SwimDeps, nowMs: number, appQueues: readonly BroadcastQueue[] = []) {
    this.options = options;
    this.deps = deps;
    this.nowMs = nowMs;
    this.appQueues = appQueues;
    this.table = new MemberTable(deps.random);
    this.rumours = new BroadcastQueue(options.maxQueued);
    this.#seq = randomInteger(deps.random, MAX_SEQ);
    const { name, address, tags, versions } = options;
    this.self = { name, id: '', address, tags, versions, incarnation: 1, state: 'alive', changedMs: nowMs, suspicion: undefined };
    this.table.add(this.self);
    this.table.setId(this.self, options.id);
  }

  nextSeq(): number {
    this.#seq = (this.#seq + 1) % MAX_SEQ;
    return this.#seq;
  }

  emit(type: 'join' | 'leave' | 'failed' | 'update', node: Node): void {
    this.event({ type, node: viewOf(node) });
  }

  event(event: SwimEvent): void {
    this.effects.events.push(event);
  }

  notice(notice: Notice): void {
    this.effects.notices.push(notice);
  }

  changeHealth(delta: number): void {
    const score = Math.max(0, Math.min(this.options.awarenessMax - 1, this.health + delta));
    if (score !== this.health) this.notice({ type: 'health', score });
    this.health = score;
  }

  broadcast(rumour: Rumour): void {
    const queue = rumour.node === this.self.name ? this.ownRumour : this.rumours;
    if (queue.push(rumour, this.deps.sizeOf(rumour), rumour.node)) this.notice({ type: 'dropped', what: 'rumour' });
  }

  /** Sends `messages` and as many broadcasts as fit. */
  send(to: Address, messages: readonly Message[]): void {
    let leftBytes = this.options.packetBytes;
    for (const message of messages) leftBytes -= this.deps.sizeOf(message);
    this.effects.datagrams.push({ to, messages: [...messages, ...this.takeRumours(leftBytes)] });
  }

  takeRumours(budgetBytes: number): Message[] {
    const limit = retransmitLimit(this.options.retransmitMult, this.table.live);
    const taken: Message[] = [];
    let leftBytes = budgetBytes;
    for (const queue of [this.ownRumour, this.rumours, ...this.appQueues]) {
      if (queue.size === 0) continue;
      const messages = queue.take(leftBytes, limit, MAX_PIGGYBACKED - taken.length);
      for (const message of messages) leftBytes -= this.deps.sizeOf(message);
      taken.push(...messages);
    }
    return taken;
  }

  get hasRumours(): boolean {
    return this.ownRumour.size + this.rumours.size > 0 || this.appQueues.some(({ size }) => size > 0);
  }

  isLiveOther(node: Node): boolean {
    return node !== this.self && isLive(node);
  }

  aliveOfSelf(): AliveMessage {
    const { name, incarnation, id, address, tags, versions } = this.self;
    assert(!this.hasLeft, 'a member that has left must not announce itself as alive');
    return { type: 'alive', node: name, incarnation, id, address, tags, versions };
  }
}
