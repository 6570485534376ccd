import { randomItem } from '@lictor/base';
import type { Consistency, KvEntry, ReadReply } from '@lictor/protocol/internal';
import type { ServerProcess } from '../cluster/process.ts';
import type { ReadExpectation } from '../observers/answer-checker.ts';
import type { CallOutcome } from './caller.ts';
import { KEYS } from './kv-client.ts';
import { LOCKS } from './lock-client.ts';
import { CALL_MS, type ClientWorld, think } from './world.ts';

/** A prefix query, which covers all keys below it. */
const PREFIX = 'k/';
const WATCHED = [...KEYS, ...LOCKS, PREFIX, PREFIX] as const;
/** The time that a blocking query may take beyond its wait: a jitter of a sixteenth, and clock drift. */
const OVERTIME = 1.25;
/** The time for which a server that is catching up may look for its leader and wait for its answer, before it answers a stale read itself. */
const CATCH_UP_MS = 3000;

interface WatchState {
  readonly minIndex: number;
  /** When the previous answer arrived. */
  readonly shownMs: number;
  readonly waitMs: number;
  /** Whether the server is catching up, so that its leader may answer a stale read instead. It is final when the call has reached the server. */
  isBehind: boolean;
}

/** Follows a key by blocking queries to one server as long as that runs. */
export class Watcher {
  readonly #world: ClientWorld;
  readonly #key: string;
  readonly #consistency: Consistency;

  constructor(world: ClientWorld) {
    this.#world = world;
    this.#key = randomItem(world.random, WATCHED);
    this.#consistency = randomItem(world.random, ['stale', 'stale', 'default', 'consistent']);
  }

  async run(): Promise<void> {
    while (!this.#world.isOver) {
      await think(this.#world);
      const server = randomItem(this.#world.random, this.#world.servers());
      if (server !== undefined) await this.#follow(server);
    }
  }

  /** Follows the key until the server is gone or the watcher picks another one. */
  async #follow(server: ServerProcess): Promise<void> {
    const { random } = this.#world;
    let minIndex = 0;
    let shownMs = 0;
    while (server.isUp && !this.#world.isOver && random.float() > 0.05) {
      this.#world.counts.operations++;
      const waitMs = randomItem(random, [300, 1000, 3000]);
      const state = { minIndex, shownMs, waitMs, isBehind: server.server.consensus.isCatchingUp === true };
      const askedMs = this.#world.scheduler.nowMs;
      const answer = await this.#block(server, state);
      const answeredMs = this.#world.scheduler.nowMs;
      if (answer.kind !== 'ok') {
        await think(this.#world);
        continue;
      }
      // An index that decreases means that the state was replaced, so start again. The leader's index may be ahead of this server's.
      const { index } = answer.reply.meta;
      minIndex = index < minIndex || state.isBehind || server.wasOutdatedSince(askedMs) ? 0 : index;
      shownMs = answeredMs;
    }
  }

  #block(server: ServerProcess, state: WatchState): Promise<CallOutcome<ReadReply<unknown>>> {
    const { minIndex, shownMs, waitMs } = state;
    const { caller, answers, counts, scheduler } = this.#world;
    const isStale = this.#consistency === 'stale';
    let isOwnState = false;
    const key = this.#key;
    let floor = 0;
    let sinceMs = 0;
    const before = (): void => {
      sinceMs = scheduler.nowMs;
      // A paused server first handles the messages that came before this call, and may learn from them that it is behind.
      state.isBehind = server.server.consensus.isCatchingUp === true;
      isOwnState = isStale && !state.isBehind;
      if (isOwnState) floor = server.server.store.appliedIndex;
      else if (!isStale) floor = answers.acknowledged;
    };
    const after = (answer: CallOutcome<ReadReply<KvEntry | null | readonly KvEntry[]>>): void => {
      if (answer.kind !== 'ok') return;
      counts.blockingReads++;
      const { reply } = answer;
      const pausedMs = this.#world.pausedSince(server, sinceMs);
      const isPassedOn = isStale && server.wasOutdatedSince(sinceMs);
      if (isPassedOn) [isOwnState, floor] = [false, answers.floorAfterFailure(server, sinceMs)];
      if (isOwnState && pausedMs === 0) floor = Math.max(floor, answers.appliedLately(server));
      const describe = `${this.#consistency} blocking read from ${minIndex} at ${server.machine.name}`;
      const shown = this.#check(reply, { key, floor, describe });
      if (isOwnState) answers.woken(server, key, { minIndex, shownMs, sinceMs, pausedMs });
      else if (!isStale) answers.acknowledged = Math.max(answers.acknowledged, shown ?? 0);
      if (!isPassedOn) this.#checkOrder(server, minIndex, reply.meta.index);
    };
    const options = { query: { consistency: this.#consistency, minIndex, maxWaitMs: waitMs } };
    const withinMs = isStale ? (waitMs + (state.isBehind ? CATCH_UP_MS : 0)) * OVERTIME : waitMs * OVERTIME + CALL_MS;
    if (key === PREFIX) return caller.call(server, 'KVS.List', { prefix: key }, options, { before, after, withinMs });
    return caller.call(server, 'KVS.Get', { key }, options, { before, after, withinMs });
  }

  /** Checks an answer, and returns the index since which it is correct. */
  #check({ meta, value }: ReadReply<KvEntry | null | readonly KvEntry[]>, expectation: ReadExpectation): number | undefined {
    const { answers } = this.#world;
    return Array.isArray(value)
      ? answers.list({ meta, value: value as readonly KvEntry[] }, expectation)
      : answers.read({ meta, value: value as KvEntry | null }, expectation)?.index;
  }

  /** Checks that the index on one server never decreases, unless the state was replaced. */
  #checkOrder(server: ServerProcess, minIndex: number, index: number): void {
    const { reference, report } = this.#world;
    // Removals below a prefix are forgotten after a while, so its index may decrease.
    if (this.#key === PREFIX) return;
    if (this.#consistency !== 'stale' || index >= minIndex || reference.history.restores.length > 0) return;
    report(`blocking query: the index of ${this.#key} at ${server.machine.name} decreases from ${minIndex} to ${index}`);
  }
}
