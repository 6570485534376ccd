import type { Steps } from '@lictor/base';
import type { RaftIndex } from '@lictor/protocol/internal';
import { guardRowsOf } from '../../fsm/snapshot/decode.ts';
import { TableLoader } from '../../state/table-loader.ts';
import type { TableState } from '../../state/table-state.ts';
import { configEntriesTable } from '../../state/tables/config-entries.ts';
import { kvTable } from '../../state/tables/kv.ts';
import { KEY_SEPARATOR, type Table } from '../../state/types.ts';

/** No cluster reaches this index, and one that is restored to it can go on counting in safe integers. */
const MAX_INDEX = 2 ** 52;
/** The number of rows that one step loads, which takes about a millisecond. */
const STEP_ROWS = 128;

/** The rows of an import, until all records have been read and the tables can be built. */
export class ImportedRows {
  readonly #rows = new Map<Table<never>, RaftIndex[]>();
  readonly #removedKeys = new Map<string, number>();
  #lastIndex = 1;

  /** The highest index that the archive has mentioned so far. */
  get lastIndex(): number {
    return this.#lastIndex;
  }

  noteIndex(index: number | bigint): void {
    if (index < 0 || index > MAX_INDEX) throw new Error(`the index ${index} is out of range`);
    if (index > this.#lastIndex) this.#lastIndex = Number(index);
  }

  /** Adds a row. One without indexes gets the last index of the archive. */
  add<Row extends RaftIndex>(table: Table<Row>, row: Row): void {
    this.noteIndex(row.CreateIndex);
    this.noteIndex(row.ModifyIndex);
    this.of(table).push(row);
  }

  /** The rows of a table so far, which the caller may replace. */
  of<Row extends RaftIndex>(table: Table<Row>): Row[] {
    let rows = this.#rows.get(table);
    if (rows === undefined) this.#rows.set(table, (rows = []));
    return rows as Row[];
  }

  addTombstone(key: string, index: number): void {
    this.noteIndex(index);
    this.#removedKeys.set(key, index);
  }

  /** Builds the tables. Those without rows are built too, because their indexes must not go back either. */
  *load(all: readonly Table<never>[]): Steps<Map<string, TableState>> {
    const tables = new Map<string, TableState>();
    for (const table of all) tables.set(table.name, yield* this.#loadTable(table));
    return tables;
  }

  /**
   * Consul answers most queries with the index of a whole table, where Lictor would use that of the rows in the answer. The floor keeps such
   * an index from going back. For keys both use the same indexes, and clients take them for compare-and-set, so their table has no floor.
   */
  *#loadTable(table: Table<never>): Steps<TableState> {
    const index = this.#lastIndex;
    const isKv = table.name === kvTable.name;
    const rows = this.#rows.get(table) ?? [];
    const isRow = guardRowsOf(table);
    const loader = new TableLoader(table, index, {}, isKv ? 0 : index);
    // Checking a config entry decodes it, which takes as long as loading many other rows.
    const stepRows = table.name === configEntriesTable.name ? 1 : STEP_ROWS;
    let count = 0;
    for (const row of rows) {
      if (!isRow(row)) throw new Error(`the row ${describeKey(table, row)} is malformed`);
      loader.addRow(row.ModifyIndex === 0 ? { ...row, CreateIndex: index, ModifyIndex: index } : row);
      if (++count % stepRows === 0) yield;
    }
    const state = yield* loader.finish();
    if (state.rows.size < rows.length) throw new Error(`the row ${yield* findRepeated(table, rows)} occurs twice`);
    if (isKv) yield* this.#loadTombstones(state);
    return state;
  }

  /** Consul keeps the tombstone of a key that was written again. Here a key has either a row or a tombstone. */
  *#loadTombstones({ rows, tombstones }: TableState): Steps {
    let count = 0;
    for (const [key, index] of this.#removedKeys) {
      if (rows.get(key) === undefined) tombstones.set(key, index);
      if (++count % STEP_ROWS === 0) yield;
    }
  }
}

function* findRepeated(table: Table<never>, rows: readonly RaftIndex[]): Steps<string> {
  const seen = new Set<string>();
  for (const row of rows) {
    const key = table.key(row as never);
    if (seen.has(key)) return describeKey(table, row);
    if (seen.add(key).size % STEP_ROWS === 0) yield;
  }
  return `of ${table.name}`;
}

function describeKey(table: Table<never>, row: RaftIndex): string {
  return `${JSON.stringify(table.key(row as never).replaceAll(KEY_SEPARATOR, '/'))} of ${table.name}`;
}
