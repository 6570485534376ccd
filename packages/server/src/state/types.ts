import type { RaftIndex, raftIndex, schema } from '@lictor/protocol/internal';

/** Separates the parts of composite keys. Names cannot contain it: names with control characters are rejected. */
export const KEY_SEPARATOR = '\u0000';

/**
 * One table of the replicated store.
 *
 * 1. Rows are immutable: a change is a `put` of a new object, so readers may keep rows.
 * 2. `key` is unique and never changes for a row.
 * 3. `schema` describes the rows. Snapshots are checked with it, so a field that a later version adds is optional.
 * 4. Secondary indexes map a row to the values it is found under. Blocking queries watch single values, so a query over one service does
 *    not wake when other services change.
 */
export interface Table<Row extends RaftIndex> {
  readonly name: string;
  readonly schema: schema.ObjectSchema<typeof raftIndex>;
  key(row: Row): string;
  readonly indexes: Readonly<Record<string, (row: Row) => readonly string[]>>;
}

/**
 * A consistent view of the store that records what is read through it. After a query ran, `resultIndex` is the index of its answer, and
 * `dependencies` is what must change before the answer can change. Queries are pure functions over this interface and keep no watch lists
 * of their own.
 *
 * The index of an answer is the highest of:
 * - a row read by key: its ModifyIndex, or the table's index when there is no such row;
 * - a value of a secondary index: the index of the last write or removal of a row with it, or, without rows, the last index at which any
 *   value lost its last row (Consul's extinction index, as /v1/health/service/:service shows for an unknown service);
 * - a primary-key prefix: the highest ModifyIndex under it, including removals until their tombstones are reaped, or the table's index when
 *   there is none;
 * - the whole table: the table's index.
 */
export interface StateReader {
  /** The index of the last log entry in this view. */
  readonly appliedIndex: number;
  get<Row extends RaftIndex>(table: Table<Row>, key: string): Row | undefined;
  /**
   * Rows in key order whose primary key starts with `prefix`; the empty prefix reads the whole table. Keys that `isVisible` refuses are left
   * out, and do not count for the index.
   */
  scan<Row extends RaftIndex>(table: Table<Row>, prefix?: string, isVisible?: (key: string) => boolean): Iterable<Row>;
  /** Rows in primary-key order that `index` maps to exactly `value`. */
  find<Row extends RaftIndex>(table: Table<Row>, index: string, value: string): Iterable<Row>;
  /** The number of rows. The query then depends on the whole table. */
  count(table: Table<never>): number;
  /** Reads data that must neither wake a query nor raise its index (the sort order, for example). */
  peek<Row extends RaftIndex>(table: Table<Row>, key: string): Row | undefined;
  /** The index of the answer, which is at least 1. */
  resultIndex(): number;
  dependencies(): Dependencies;
}

/** What a query has read, in the form that the notifier watches. */
export interface Dependencies {
  /** Tables that were read as a whole, by name. */
  readonly tables: ReadonlySet<string>;
  /** Primary keys that were looked up, found or not, by table name. */
  readonly keys: NamesByGroup;
  /** Values of secondary indexes, by `table/index`. */
  readonly values: NamesByGroup;
  /** Primary-key prefixes by table name. */
  readonly prefixes: NamesByGroup;
  /** Tables that were read with `peek`, by name. Their changes wake no query, but outdate a cached answer. */
  readonly peeked?: ReadonlySet<string> | undefined;
}

export type NamesByGroup = ReadonlyMap<string, ReadonlySet<string>>;

/** The only way to write. It exists while one log entry is applied, sees its own writes, and stamps rows with the index of that entry. */
export interface StateTxn extends StateReader {
  /** The log index being applied. */
  readonly index: number;
  /** The timestamp of the command being applied, in ms since the epoch. Handlers know no other time. */
  readonly timeMs: number;
  /**
   * Inserts or replaces a row. CreateIndex is kept from the replaced row and ModifyIndex becomes `index`; the values in `row` are ignored.
   */
  put<Row extends RaftIndex>(table: Table<Row>, row: Row): Row;
  /** Removes a row. Returns false when there was none. */
  remove<Row extends RaftIndex>(table: Table<Row>, key: string): boolean;
  /** Removes the tombstones of all tables up to and including that log index; returns their number. */
  reapTombstones(throughIndex: number): number;
}

/** One written or removed row with the index values that it had before or has now. */
export interface RowChange {
  readonly table: string;
  readonly key: string;
  /** Old and new values of secondary indexes, each with its `table/index`. */
  readonly values: readonly (readonly [group: string, value: string])[];
}
