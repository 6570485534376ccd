import { isLive, type Node, recordOf } from './member-table.ts';
import { type Address, NO_BYTES, type PushPullMessage, type StreamMessage } from './message.ts';
import { conflictOfMerge } from './ownership.ts';
import { broadcastSelf, handleRecord } from './rumours.ts';
import { pushPullIntervalMs } from './scale.ts';
import type { SwimState } from './state.ts';

/** Gossip takes more than a few seconds to carry a message about each member of a pool above this size. */
const LARGE_POOL = 128;

/** Exchanges whole member tables now and then. This repairs what gossip has missed, and introduces a new member. */
export class PushPull {
  readonly #state: SwimState;
  #nextMs: number;
  /** Exchanges that this member has started. */
  readonly #begun = new Map<number, { readonly to: Address; readonly join: boolean }>();

  constructor(state: SwimState) {
    this.#state = state;
    this.#nextMs = state.nowMs + state.deps.random.float() * state.options.pushPullIntervalMs;
  }

  get dueMs(): number {
    return this.#state.table.live > 1 && !this.#state.hasLeft ? this.#nextMs : Infinity;
  }

  tick(): void {
    const state = this.#state;
    if (state.nowMs < this.#nextMs) return;
    this.#nextMs = state.nowMs + pushPullIntervalMs(state.options.pushPullIntervalMs, state.table.live);
    if (state.hasLeft) return;
    const [peer] = state.table.pick(1, (node) => node !== state.self && node.state === 'alive');
    if (peer !== undefined) this.begin(peer.address, false);
  }

  /** @returns the id of the exchange */
  begin(to: Address, join: boolean): number {
    const id = this.#state.nextSeq();
    this.#begun.set(id, { to, join });
    this.#state.effects.streams.push({ id, to, message: this.#table(join), timeoutMs: this.#state.options.streamTimeoutMs });
    return id;
  }

  /** Answers the table of a peer. */
  answer(theirs: PushPullMessage): StreamMessage {
    const reason = this.#refusal(theirs, theirs.join);
    if (reason !== undefined) return { type: 'refused', reason };
    // Build our table before merging theirs: the peer must learn what we believed about it.
    const ours = this.#table(theirs.join, theirs.from);
    this.#merge(theirs, theirs.join);
    return ours;
  }

  /** @returns the reason for a failure; undefined if the exchange succeeded or was not started here */
  answered(id: number, answer: StreamMessage): string | undefined {
    const begun = this.#begun.get(id);
    this.#begun.delete(id);
    if (begun === undefined) return undefined;
    const { to, join } = begun;
    if (answer.type === 'refused') return answer.reason;
    if (answer.type !== 'push-pull') return `unexpected answer: ${answer.type}`;
    const reason = this.#refusal(answer, join);
    if (reason !== undefined) return reason;
    const wasAlone = this.#state.table.size === 1;
    this.#merge(answer, join);
    if (join && answer.members.length > LARGE_POOL) this.#announceRestart(to, answer, wasAlone);
    return undefined;
  }

  failed(id: number): void {
    this.#begun.delete(id);
  }

  #refusal(theirs: PushPullMessage, join: boolean): string | undefined {
    if (!join) return undefined;
    const { table, deps } = this.#state;
    const reason = conflictOfMerge(table, theirs.members) ?? deps.refusesMerge?.(theirs.members);
    if (reason !== undefined) this.#state.notice({ type: 'merge-refused', peer: theirs.from, reason });
    return reason;
  }

  #merge(theirs: PushPullMessage, join: boolean): void {
    // The pool already knows what a new member learns from it, and a large table would fill that member's broadcasts for many minutes.
    const rebroadcasts = this.#state.table.size > 1 || theirs.members.length <= LARGE_POOL;
    const isReconnect = this.#state.table.get(theirs.from)?.state === 'dead';
    for (const record of theirs.members) handleRecord(this.#state, record, rebroadcasts);
    this.#state.event({ type: 'app-state', join, isReconnect, payload: theirs.app });
  }

  /**
   * When many members restart, gossip is too slow to bring each of them its suspicions in time, and to carry the refutations. So a member
   * that finds itself in the table takes a new incarnation at once, and sends that straight to the members that it joins, usually the servers.
   */
  #announceRestart(to: Address, theirs: PushPullMessage, isFirstAnswer: boolean): void {
    const state = this.#state;
    const former = theirs.members.find(({ node }) => node === state.self.name);
    if (former === undefined || state.hasLeft) return;
    if (isFirstAnswer && former.incarnation >= state.self.incarnation) broadcastSelf(state, former.incarnation);
    if (former.incarnation < state.self.incarnation) state.send(to, [state.aliveOfSelf()]);
  }

  /** Leaves out members that have been dead for long, except for the peer itself, which must learn of it. */
  #table(join: boolean, peer?: string): PushPullMessage {
    const state = this.#state;
    const isIncluded = (node: Node): boolean =>
      isLive(node) || node.name === peer || state.nowMs - node.changedMs <= state.options.gossipToDeadMs;
    const members = [...state.table.nodes()].filter(isIncluded).map(recordOf);
    return { type: 'push-pull', from: state.self.name, join, members, app: state.deps.appState?.(join) ?? NO_BYTES };
  }
}
