import { type Random, silentLogger, silentMetrics } from '@lictor/base';
import { COMMAND_HANDLERS, encodeCommand, encodeSnapshot, Fsm, StateStore } from '@lictor/server/internal';
import { KEYS } from './clients/kv-client.ts';
import { kvWrite } from './clients/world.ts';
import type { ServerProcess } from './cluster/process.ts';
import type { AnswerChecker } from './observers/answer-checker.ts';
import type { Scheduler } from './time/scheduler.ts';

/** Indexes of another cluster, higher than the simulated one ever reaches. */
const FOREIGN_INDEX = 100_000;

/** Returns the function that saves the state, and restores the one that it has saved before or that of another cluster. */
export function createRestorer(scheduler: Scheduler, random: Random, answers: AnswerChecker): (leader: ServerProcess) => void {
  let latest: Uint8Array | undefined;
  return (leader) => {
    const { consensus, store } = leader.server;
    const saved = latest;
    latest = bytesOf(store);
    const state = random.float() < 0.5 || saved === undefined ? foreignState() : saved;
    scheduler.note('restore', leader.machine.name, state.length);
    scheduler.at(0, leader, () => {
      consensus.restore(state).then(
        (index) => {
          scheduler.note('restored', index);
          answers.acknowledge(index, 'restore');
        },
        () => scheduler.note('restore failed'),
      );
    });
  };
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
      body: { operation: 'set', entry: kvWrite(Key, `foreign ${position}`) },
    }),
  }));
  fsm.apply(entries);
  return bytesOf(store);
}

function bytesOf(store: StateStore): Uint8Array {
  return Buffer.concat([...encodeSnapshot(store.snapshot())]);
}
