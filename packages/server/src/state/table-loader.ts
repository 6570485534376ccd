import type { Steps } from '@lictor/base';
import type { RaftIndex } from '@lictor/protocol/internal';
import { OrderedMap, OrderedMapLoader } from './ordered-map.ts';
import { createTableState, entryPrefix, type IndexState, type TableState } from './table-state.ts';
import type { Table } from './types.ts';

/** The number of index entries that one step adds, which takes about a millisecond. */
const STEP_ENTRIES = 2048;

/** Builds a table from all of its rows. It accepts any order, and is fastest for rows in key order. */
export class TableLoader {
  readonly #table: Table<never>;
  readonly #state: TableState;
  readonly #rows: OrderedMapLoader<RaftIndex>;
  readonly #tombstones: OrderedMapLoader<number>;
  readonly #indexes: readonly IndexLoader[];

  /** @param extinctions The `extinction` of each secondary index, by name */
  constructor(table: Table<never>, index: number, extinctions: Readonly<Record<string, number>>, floor = 0) {
    this.#table = table;
    this.#state = { ...createTableState(table), index, floor };
    for (const each of this.#state.indexes) each.extinction = extinctions[each.name] ?? 0;
    this.#rows = new OrderedMapLoader(this.#state.rows);
    this.#tombstones = new OrderedMapLoader(this.#state.tombstones);
    this.#indexes = this.#state.indexes.map((each) => new IndexLoader(each));
  }

  addRow(row: RaftIndex): void {
    const key = this.#table.key(row as never);
    this.#rows.add(key, row);
    for (const index of this.#indexes) index.add(key, row);
  }

  addTombstone(key: string, index: number): void {
    this.#tombstones.add(key, index);
  }

  /** Sets the log indexes of buckets whose rows have been added. A secondary index that this version does not have is ignored. */
  setBuckets(name: string, buckets: readonly (readonly [value: string, index: number])[]): void {
    const index = this.#indexes.find((each) => each.state.name === name);
    for (const [value, at] of buckets) index?.setBucket(value, at);
  }

  *finish(): Steps<TableState> {
    this.#rows.flush();
    this.#tombstones.flush();
    for (const index of this.#indexes) yield* index.finish();
    return this.#state;
  }
}

/** The rows of one bucket, with their primary keys at the same positions. */
interface Group {
  readonly keys: string[];
  readonly rows: RaftIndex[];
  index: number;
}

/** Groups rows by their values, so that the entries of a secondary index can be added in order too. */
class IndexLoader {
  readonly state: IndexState;
  readonly #groups = new OrderedMap<Group>();

  constructor(state: IndexState) {
    this.state = state;
  }

  add(key: string, row: RaftIndex): void {
    for (const value of this.state.values(row)) {
      const group = this.#groups.get(value);
      if (group === undefined) {
        this.#groups.set(value, { keys: [key], rows: [row], index: row.ModifyIndex });
        continue;
      }
      // A row that lists a value twice is in the bucket once.
      if (group.rows.at(-1) === row) continue;
      group.keys.push(key);
      group.rows.push(row);
      group.index = Math.max(group.index, row.ModifyIndex);
    }
  }

  setBucket(value: string, index: number): void {
    const group = this.#groups.get(value);
    if (group !== undefined) group.index = index;
  }

  *finish(): Steps {
    const entries = new OrderedMapLoader(this.state.entries);
    const buckets = new OrderedMapLoader(this.state.buckets);
    let added = 0;
    for (const [value, { keys, rows, index }] of this.#groups.entries()) {
      buckets.add(value, { count: rows.length, index });
      const prefix = entryPrefix(value);
      for (const [position, row] of rows.entries()) {
        entries.add(prefix + (keys[position] ?? ''), row);
        if (++added % STEP_ENTRIES === 0) yield;
      }
    }
    entries.flush();
    buckets.flush();
  }
}
