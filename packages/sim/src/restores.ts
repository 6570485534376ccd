import { type Random, silentLogger, silentMetrics } from '@lictor/base';
import { COMMAND_HANDLERS, encodeCommand, encodeSnapshot, Fsm, StateStore } from '@lictor/server/internal';
import { KEYS } from './clients/kv-client.ts';
import type { ServerProcess } from './cluster/process.ts';
import type { AnswerChecker } from './observers/answer-checker.ts';
import type { Scheduler } from './time/scheduler.ts';

/** Indexes of another cluster, higher than the simulated one ever reaches. */
const FOREIGN_INDEX = 100_000;

/** Saves the state now and then, and restores it later, or restores the state of another cluster. */
export class Restores {
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  readonly #answers: AnswerChecker;
  #saved: Uint8Array | undefined;

  constructor(scheduler: Scheduler, random: Random, answers: AnswerChecker) {
    this.#scheduler = scheduler;
    this.#random = random;
    this.#answers = answers;
  }

  restore(leader: ServerProcess): void {
    const { consensus, store } = leader.server;
    const saved = this.#saved;
    this.#saved = bytesOf(store);
    const state = this.#random.float() < 0.5 || saved === undefined ? foreignState() : saved;
    this.#scheduler.note('restore', leader.machine.name, state.length);
    this.#scheduler.at(0, leader, () => {
      consensus.restore(state).then(
        (index) => {
          this.#scheduler.note('restored', index);
          this.#answers.acknowledge(index, 'restore');
        },
        () => this.#scheduler.note('restore failed'),
      );
    });
  }
}

function foreignState(): Uint8Array {
  const store = new StateStore();
  const fsm = new Fsm(store, COMMAND_HANDLERS, { clock: { monotonic: () => 0 }, logger: silentLogger, metrics: silentMetrics });
  const entries = KEYS.slice(0, 3).map((Key, position) => ({
    index: FOREIGN_INDEX + position,
    bytes: encodeCommand({
      type: 'kv.apply',
      version: 1,
      timeMs: 0,
      body: { operation: 'set', entry: { Key, Value: Buffer.from(`foreign ${position}`), Flags: 0, Session: '', ModifyIndex: 0 } },
    }),
  }));
  fsm.apply(entries);
  return bytesOf(store);
}

function bytesOf(store: StateStore): Uint8Array {
  return Buffer.concat([...encodeSnapshot(store.snapshot())]);
}
