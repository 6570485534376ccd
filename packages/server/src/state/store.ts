import { assert, type RaftIndex } from '@lictor/protocol/internal';
import { ChangeClock } from './change-clock.ts';
import { Notifier } from './notifier.ts';
import { ReusableReader, TableReader, type TableSource } from './reader.ts';
import { cloneTableState, createTableState, type TableState } from './table-state.ts';
import { TableTxn, type WritableTables } from './txn.ts';
import type { RowChange, StateReader, Table } from './types.ts';

/** The state at one moment, unaffected by later writes. Taking one costs O(1). */
export interface StateSnapshot extends TableSource {
  reader(): StateReader;
  /** Every table that has been used, by name. */
  readonly tables: ReadonlyMap<string, TableState>;
}

/**
 * The replicated state in memory.
 *
 * 1. Only `apply` and `replace` change it, and both are synchronous: a synchronous query reads one consistent state.
 * 2. A `reader` of the live state is valid for one synchronous query; code that keeps a view across an `await` takes a `snapshot`.
 * 3. Waits are woken by `commit`, when a whole batch of log entries has been applied.
 */
export class StateStore implements WritableTables {
  readonly notifier = new Notifier();
  readonly changeClock = new ChangeClock();
  #tables = new Map<string, TableState>();
  /** Names of tables whose trees a snapshot may share. They are cloned before the next write. */
  readonly #shared = new Set<string>();
  #appliedIndex = 0;
  readonly #commitListeners: (() => void)[] = [];
  readonly #reusable = new ReusableReader(this);

  /** The index of the last applied log entry. */
  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  table(table: Table<never>): TableState {
    return this.#tables.get(table.name) ?? this.#create(table);
  }

  writable(table: Table<never>): TableState {
    return this.#unshared(this.table(table));
  }

  tablesWithTombstones(): TableState[] {
    return [...this.#tables.values()].filter((state) => state.tombstones.size > 0).map((state) => this.#unshared(state));
  }

  get rowCount(): number {
    let count = 0;
    for (const state of this.#tables.values()) count += state.rows.size;
    return count;
  }

  /** The number of tombstones in all tables. */
  get tombstoneCount(): number {
    let count = 0;
    for (const state of this.#tables.values()) count += state.tombstones.size;
    return count;
  }

  /** A reader for one synchronous query that records its dependencies. */
  reader(): TableReader {
    return new TableReader(this);
  }

  /** A reader for one synchronous query without dependencies. The next call returns the same object. */
  plainReader(): ReusableReader {
    return this.#reusable.fresh();
  }

  snapshot(): StateSnapshot {
    const tables = new Map(this.#tables);
    for (const name of tables.keys()) this.#shared.add(name);
    const source = {
      appliedIndex: this.#appliedIndex,
      tables,
      table: (table: Table<never>): TableState => tables.get(table.name) ?? createTableState(table),
      reader: (): StateReader => new TableReader(source),
    };
    return source;
  }

  /**
   * Applies one log entry: `write` runs in a transaction, which is kept when it returns true. The next `commit` wakes the waits on its
   * changes.
   */
  apply(index: number, timeMs: number, write: (txn: TableTxn) => boolean): void {
    assert(index > this.#appliedIndex, `entry ${index} applied after ${this.#appliedIndex}`);
    this.#appliedIndex = index;
    const txn = new TableTxn(this, index, timeMs);
    let isKept = false;
    try {
      isKept = write(txn);
    } finally {
      if (isKept) this.#noteChanges(txn.changes);
      else txn.rollback();
    }
  }

  /** Runs `write` on a copy of the state, which is then dropped, to find out what a command would do. */
  rehearse<Result>(write: (txn: TableTxn) => Result): Result {
    const copy = new StateStore();
    copy.replace(this.snapshot().tables, this.#appliedIndex);
    // The copy shares its tables, too, and has to clone them before it writes.
    copy.snapshot();
    return write(new TableTxn(copy, this.#appliedIndex + 1, 0));
  }

  /** Ends a batch: wakes the waits that its changes affect. */
  commit(): void {
    this.notifier.flush();
    this.changeClock.endBatch();
    for (const listener of this.#commitListeners) listener();
  }

  /** Registers a listener for the life of the store; it is called after every batch and every replacement. */
  onCommit(listener: () => void): void {
    this.#commitListeners.push(listener);
  }

  /** Replaces the whole state (snapshot restore) and wakes every wait. The index may go back. */
  replace(tables: ReadonlyMap<string, TableState>, appliedIndex: number): void {
    this.#tables = new Map(tables);
    this.#shared.clear();
    this.#appliedIndex = appliedIndex;
    this.changeClock.noteReplacement();
    this.notifier.abandonAll();
    this.changeClock.endBatch();
    for (const listener of this.#commitListeners) listener();
  }

  #noteChanges(changes: readonly RowChange[]): void {
    this.notifier.collect(changes);
    this.changeClock.note(changes);
  }

  #unshared(state: TableState): TableState {
    if (this.#shared.size === 0 || !this.#shared.delete(state.name)) return state;
    const copy = cloneTableState(state);
    this.#tables.set(state.name, copy);
    return copy;
  }

  #create<Row extends RaftIndex>(table: Table<Row>): TableState {
    const state = createTableState(table);
    this.#tables.set(table.name, state);
    return state;
  }
}
