import { runToEnd, silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { encodeCommand } from '../fsm/codec.ts';
import { COMMAND_HANDLERS } from '../fsm/commands/index.ts';
import { Fsm } from '../fsm/fsm.ts';
import { type DecodedSnapshot, decodeSnapshot } from '../fsm/snapshot/decode.ts';
import type { CommandHandlers } from '../fsm/command.ts';
import { StateStore } from '../state/store.ts';
import { ALL_TABLES } from '../state/tables/index.ts';
import type { StateReader, StateTxn } from '../state/types.ts';

const TEST_TIME_MS = Date.UTC(2026, 0, 1);

export interface TestStore {
  readonly store: StateStore;
  readonly fsm: Fsm;
  /** Writes in a transaction at the next index. */
  write<Result>(write: (txn: StateTxn) => Result): Result;
  /** Encodes a command and applies it at the next index. @throws LictorError the error of a failed command */
  apply<Result>(type: string, body: unknown, timeMs?: number): Result;
  reader(): StateReader;
}

/** A store and its state machine without consensus, for tests of tables, commands and queries. */
export function createTestStore(handlers: CommandHandlers = COMMAND_HANDLERS, store = new StateStore()): TestStore {
  const fsm = new Fsm(store, handlers, { clock: new FakeClock(), logger: silentLogger, metrics: silentMetrics });
  return {
    store,
    fsm,
    write: <Result>(write: (txn: StateTxn) => Result): Result => {
      const results: Result[] = [];
      store.apply(store.appliedIndex + 1, TEST_TIME_MS, (txn) => {
        results.push(write(txn));
        return true;
      });
      store.commit();
      return results[0] as Result;
    },
    apply: <Result>(type: string, body: unknown, timeMs = TEST_TIME_MS): Result => {
      const bytes = encodeCommand({ type, version: 1, timeMs, body });
      const [outcome] = fsm.apply([{ index: store.appliedIndex + 1, bytes }]);
      if (outcome?.ok !== true) throw outcome?.error ?? new Error('no outcome');
      return outcome.result as Result;
    },
    reader: () => store.reader(),
  };
}

/** Decodes a whole snapshot without letting the event loop turn. */
export function decodeSnapshotNow(bytes: Uint8Array): DecodedSnapshot {
  return runToEnd(decodeSnapshot(bytes, ALL_TABLES));
}
